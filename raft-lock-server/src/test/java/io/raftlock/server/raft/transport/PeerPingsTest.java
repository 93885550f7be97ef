package io.raftlock.server.raft.transport;

import static io.raftlock.server.raft.group.TestGroup.await;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.UnknownFieldSet;

import io.raftlock.server.LogLines;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Pings and link probes between transports without an engine. */
class PeerPingsTest {
    private final List<Runnable> cleanUps = new ArrayList<>();
    private final List<Endpoint> members = new CopyOnWriteArrayList<>();
    private final List<Endpoint> pinged = new CopyOnWriteArrayList<>();
    private final AtomicLong nanos = new AtomicLong();

    @AfterEach
    void stop() {
        cleanUps.forEach(Runnable::run);
    }

    private record Peer(Endpoint address, PeerPings pings) {}

    private Peer start() {
        PeerPings pings = new PeerPings(nanos::get);
        NettyRpcServer server =
                new NettyRpcServer(new Endpoint("127.0.0.1", 0), TransportSecurity.PLAIN);
        cleanUps.add(server::shutdown);
        server.registerProcessor(new PeerPings.Processor(pings));
        assertThat(server.init(null)).isTrue();
        Endpoint self = new Endpoint("127.0.0.1", server.boundPort());
        members.add(self);
        NettyRpcClient client =
                new NettyRpcClient(
                        new TransportSettings(
                                self,
                                () -> members.stream().filter(one -> !one.equals(self)).toList(),
                                new PreVoteTies(self.toString(), nanos::get),
                                pings,
                                new Replication(),
                                new PeerFormats(2),
                                Introductions.NONE,
                                TransportSecurity.PLAIN,
                                this::countPings),
                        300);
        cleanUps.add(client::shutdown);
        return new Peer(self, pings);
    }

    private LinkFaults.Fate countPings(Endpoint from, Endpoint to, RaftMessage message) {
        if (message == RaftMessage.PING_REQUEST) {
            pinged.add(to);
        }
        return LinkFaults.Fate.DELIVERED;
    }

    private Endpoint addMember(ServerSocket port) {
        Endpoint address = new Endpoint("127.0.0.1", port.getLocalPort());
        members.add(address);
        return address;
    }

    private static ServerSocket silentPort() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @Test
    void aPeerThatIsTooOldIsNamedOnce() {
        PeerPings own = new PeerPings(() -> 0);
        ErrorResponse outdated =
                own.ownReply().toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                        .build();
        try (LogLines log = new LogLines(PeerPings.class)) {
            own.recordReply(new Endpoint("new", 1), own.ownReply());
            own.recordReply(new Endpoint("old", 1), outdated);
            own.recordReply(new Endpoint("old", 1), outdated);

            assertThat(log.lines())
                    .filteredOn(line -> !line.startsWith("Connected"))
                    .containsExactly(
                            "Peer old:1 runs a release older than 0.5.0: upgrade that node");
        }
    }

    @Test
    void aPeerCountsAsConnectedOnlyOnceItHasAnswered() throws IOException {
        try (LogLines log = new LogLines(PeerPings.class.getPackageName());
                ServerSocket proxy = silentPort()) {
            Endpoint silent = addMember(proxy);
            Peer first = start();
            try (Socket accepted = proxy.accept()) {
                assertThat(accepted.isConnected()).isTrue();
                Peer second = start();
                await(() -> first.pings().lastReply(second.address()).isPresent(), "an answer");

                assertThat(log.lines())
                        .containsOnlyOnce("Connected to peer " + second.address())
                        .doesNotContain("Connected to peer " + silent);
            }
        }
    }

    @Test
    void aDelayedLeaderIsNotProbed() {
        Peer leader = start();
        leader.pings()
                .publish(
                        new PeerReport(
                                true,
                                1,
                                500,
                                0,
                                false,
                                "",
                                "",
                                new PeerReport.Condition(false, false, Optional.empty())));
        Peer follower = start();
        await(() -> follower.pings().lastReply(leader.address()).isPresent(), "it is known");
        // The clock stands still, so no regular ping is due any more.
        pinged.clear();

        leader.pings().setUrgent(true);
        leader.pings().setRequestingProbes(true);

        await(() -> follower.pings().probes().reaches(leader.address()), "it counts as reached");
        assertThat(pinged).doesNotContain(leader.address());
    }

    @Test
    void aNodeProbesItsLinksWhileAPeerAsksForIt() throws IOException {
        try (ServerSocket stalled = silentPort()) {
            Endpoint silent = addMember(stalled);
            Peer leader = start();
            LinkProbes probes = start().pings().probes();
            assertThat(probes.isProbing()).isFalse();

            leader.pings().setRequestingProbes(true);
            await(() -> probes.reaches(leader.address()), "a probe is answered");
            assertThat(probes.reaches(silent)).isFalse();

            leader.pings().setRequestingProbes(false);
            await(
                    () -> {
                        nanos.addAndGet(1_000_000_000);
                        return !probes.isProbing() && !probes.reaches(leader.address());
                    },
                    "the results are forgotten");
        }
    }
}
