package io.raftlock.server.raft.progress;

/**
 * The state of a node's work at one moment. The numbers are log indexes.
 *
 * @param isLeader whether the engine leads, even if the rest of the node does not know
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
