package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Tuning;
import io.raftlock.server.raft.transport.LinkFaults;
import io.raftlock.server.raft.transport.TransportSecurity;

import java.nio.file.Path;
import java.util.List;

/**
 * How a node takes part in the Raft group of its cluster.
 *
 * @param cluster name of the cluster, unique on its network
 * @param nodeId the id of this node, which is one of the members
 * @param members the initial voters of a new cluster; afterwards, only seed addresses for finding
 *     peers
 * @param storage where the node keeps its data
 * @param network how the node talks to its peers
 * @param mayBootstrap whether a node without data may help to bootstrap a new cluster even without
 *     a permit
 */
public record GroupSettings(
        String cluster,
        String nodeId,
        List<Member> members,
        Storage storage,
        Network network,
        Tuning tuning,
        boolean mayBootstrap) {

    /**
     * Where a node keeps its log, vote and snapshots.
     *
     * @param directory the data directory, used by this node alone
     * @param lowBytes the free disk space below which the node transfers leadership; 0 disables
     *     this check
     */
    public record Storage(Path directory, long lowBytes) {}

    /**
     * How a node talks to its peers.
     *
     * @param bindHost address to listen on, or empty for the member's own host
     * @param faults the network faults to inject, for tests
     */
    public record Network(String bindHost, TransportSecurity security, LinkFaults faults) {
        public static final Network PLAIN =
                new Network("", TransportSecurity.PLAIN, LinkFaults.NONE);
    }

    public GroupSettings {
        members = List.copyOf(members);
    }

    /** Returns this node's entry in {@link #members}. */
    public Member self() throws NodeStartException {
        return members.stream()
                .filter(member -> member.id().equals(nodeId))
                .findFirst()
                .orElseThrow(
                        () ->
                                new NodeStartException(
                                        ("node \"%s\" is not among the members %s: add it "
                                                        + "to them, or correct its id")
                                                .formatted(
                                                        nodeId,
                                                        members.stream()
                                                                .map(Member::id)
                                                                .toList())));
    }

    /** Returns the configured members as records, which do not know their disks yet. */
    List<MemberRecord> memberRecords() {
        return members.stream()
                .map(
                        member ->
                                new MemberRecord(
                                        member.id(),
                                        "",
                                        0,
                                        member.raftAddress(),
                                        member.clientAddress()))
                .toList();
    }
}
