package io.raftlock.server.raft.progress;

/**
 * The state of a node's work at one moment. Each number is the index of the last log entry that has
 * reached the stage that its name denotes.
 *
 * @param isLeader whether the Raft engine considers this node the leader, even if it has not notified the rest of the node yet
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
