package io.raftlock.server.raft.progress;

/**
 * The state of a node's work at one moment. Each number is the index of the last log entry that has
 * reached that stage.
 *
 * @param isLeader whether the engine leads, even if the rest of the node has not learned of that
 *     yet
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
