package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import java.util.List;
import java.util.function.Supplier;

/**
 * The settings and state that a node's Raft RPC server and client share.
 *
 * @param self this node's advertised address, which may differ from its bind address
 * @param peers returns the nodes that this one stays connected to, so that an election does not
 *     have to wait for connections. This node connects to any other node on demand
 * @param ties breaks ties between nodes that ask for pre-votes at the same time
 * @param formats the newest entry and snapshot format that each peer can read
 * @param introductions identifies this node to its peers, and checks their identities
 */
public record TransportSettings(
        Endpoint self,
        Supplier<List<Endpoint>> peers,
        PreVoteTies ties,
        PeerPings pings,
        Replication replication,
        PeerFormats formats,
        Introductions introductions,
        TransportSecurity security,
        LinkFaults faults) {
    /** Returns the settings of a node. */
    public static TransportSettings of(
            Endpoint self,
            Supplier<List<Endpoint>> peers,
            Replication replication,
            PeerFormats formats,
            Introductions introductions,
            TransportSecurity security,
            LinkFaults faults) {
        return new TransportSettings(
                self,
                peers,
                new PreVoteTies(self.toString(), System::nanoTime),
                new PeerPings(System::nanoTime),
                replication,
                formats,
                introductions,
                security,
                faults);
    }

    static TransportSettings plain(Endpoint self) {
        return of(
                self,
                List::of,
                new Replication(),
                new PeerFormats(0),
                Introductions.NONE,
                TransportSecurity.PLAIN,
                LinkFaults.NONE);
    }
}
