package io.raftlock.server.raft.group;

import java.time.Duration;

/**
 * Postpones snapshots while a follower catches up. A snapshot truncates the log that the follower
 * needs next, so on a slow link the follower would receive one snapshot after another. Owned by one
 * thread.
 */
final class SnapshotPostponement {
    /** Bounds the growth of the log for a follower that never catches up. */
    static final Duration MAX_POSTPONEMENT = Duration.ofMinutes(15);

    /**
     * How long snapshots stay postponed after a follower was last seen catching up. Covers the gap
     * between the end of a snapshot transfer and the first entries sent after it.
     */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private boolean isPostponementNeeded;
    private long lastCatchUpNanos;
    private long postponedSinceNanos;
    private long lastSnapshotIndex;

    /**
     * Returns whether the next snapshot has to wait.
     *
     * @param snapshotIndex the last index of the current snapshot
     */
    boolean shouldPostpone(boolean isCatchingUp, long snapshotIndex, long nowNanos) {
        if (!isPostponementNeeded || snapshotIndex != lastSnapshotIndex) {
            postponedSinceNanos = nowNanos;
            lastSnapshotIndex = snapshotIndex;
        }
        if (isCatchingUp) {
            lastCatchUpNanos = nowNanos;
        }
        isPostponementNeeded =
                isCatchingUp
                        || (isPostponementNeeded && nowNanos - lastCatchUpNanos < LINGER.toNanos());
        return isPostponementNeeded && nowNanos - postponedSinceNanos < MAX_POSTPONEMENT.toNanos();
    }
}
