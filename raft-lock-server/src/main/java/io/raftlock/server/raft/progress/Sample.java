package io.raftlock.server.raft.progress;

/**
 * A node's state at one moment. The last four numbers are the indexes of the last entries that were
 * appended, synced to disk, committed and applied.
 *
 * @param isLeader whether the Raft engine considers this node the leader, even if it has not
 *     notified the rest of the node yet
 * @param isServing whether this node leads and has applied an entry of its term, before which it
 *     can confirm no keep-alive
 * @param leaderlessMillis for a follower, how long ago its election timeout expired, or 0
 * @param hasProposals whether commands are waiting for their results
 */
public record Sample(
        long term,
        boolean isLeader,
        boolean isServing,
        long leaderlessMillis,
        boolean hasProposals,
        long appended,
        long synced,
        long committed,
        long applied) {
    /** A backlog of this size takes about as long to apply as another election would take. */
    public static final long MAX_BACKLOG = 500;

    /** Returns the last index that is both synced and applied. */
    long position() {
        return Math.min(synced, applied);
    }

    /** Returns the number of entries that are not applied yet. */
    long backlog() {
        return appended - applied;
    }

    boolean hasLongBacklog() {
        return backlog() > MAX_BACKLOG;
    }
}
