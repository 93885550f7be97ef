package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.DataDirectory;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ids by which clients recognize a cluster, and its successor after a restore or recovery.
 *
 * @param clusterId empty if unknown, as in a backup
 * @param disks the members' disk ids. They are shortened, because the full ids admit a node to the
 *     cluster
 * @param predecessors the cluster and disk ids of the clusters that this one has replaced, newest
 *     first
 */
public record Lineage(String clusterId, List<String> disks, List<String> predecessors) {
    public static final Lineage NONE = new Lineage("", List.of(), List.of());

    private static final int SHORT_DISK_ID_LENGTH = 13;
    private static final int MAX_PREDECESSORS = 24;

    static Lineage of(Enrollment enrollment) {
        return new Lineage(
                enrollment.cluster(),
                disksOf(enrollment.members()),
                enrollment.origin().predecessors());
    }

    /** Returns what the state in a backup reveals about its cluster. */
    public static Lineage of(Membership membership) {
        return new Lineage("", disksOf(membership.all()), List.of());
    }

    /** Reads the lineage in the data directory of a stopped node. */
    public static Lineage read(Path dataDir, String cluster, String nodeId)
            throws NodeStartException {
        return DataDirectory.membership(dataDir, cluster, nodeId, Enrollment::parse)
                .map(Lineage::of)
                .orElse(NONE);
    }

    private static List<String> disksOf(List<MemberRecord> members) {
        return members.stream()
                .map(MemberRecord::disk)
                .filter(disk -> !disk.isEmpty())
                .map(disk -> disk.substring(0, Math.min(disk.length(), SHORT_DISK_ID_LENGTH)))
                .toList();
    }

    /** Returns the predecessors of a cluster that replaces this one. */
    List<String> asPredecessors() {
        return Stream.of(List.of(clusterId), disks, predecessors)
                .flatMap(List::stream)
                .filter(id -> !id.isEmpty())
                .limit(MAX_PREDECESSORS)
                .toList();
    }
}
