package io.raftlock.server.raft.progress;

/**
 * A node's progress through its log at one moment. The four numbers are the indexes of the last
 * entries that were appended, synced to disk, committed and applied.
 *
 * @param isLeader whether the Raft engine considers this node the leader, even if it has not
 *     notified the rest of the node yet
 * @param hasProposals whether commands are waiting for their results
 */
public record Sample(
        boolean isLeader,
        boolean hasProposals,
        long appended,
        long synced,
        long committed,
        long applied) {
    /** Returns the last index that is both synced and applied. */
    long position() {
        return Math.min(synced, applied);
    }
}
