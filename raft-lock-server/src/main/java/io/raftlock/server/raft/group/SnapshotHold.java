package io.raftlock.server.raft.group;

import java.time.Duration;

/**
 * Postpones snapshots while a follower catches up. A snapshot truncates the log that the follower
 * needs next, so on a slow link it would receive one snapshot after another. Owned by one thread.
 */
final class SnapshotHold {
    /** Bounds the growth of the log for a follower that never catches up. */
    static final Duration LONGEST = Duration.ofMinutes(15);

    /** Bridges the moment between the end of a snapshot transfer and the first entries after it. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private boolean isNeeded;
    private long neededNanos;
    private long sinceNanos;
    private long heldSnapshot;

    /**
     * Returns whether the next snapshot has to wait.
     *
     * @param snapshot the last index of the current snapshot
     */
    boolean holds(boolean isCatchingUp, long snapshot, long nowNanos) {
        if (!isNeeded || snapshot != heldSnapshot) {
            sinceNanos = nowNanos;
            heldSnapshot = snapshot;
        }
        if (isCatchingUp) {
            neededNanos = nowNanos;
        }
        isNeeded = isCatchingUp || (isNeeded && nowNanos - neededNanos < LINGER.toNanos());
        return isNeeded && nowNanos - sinceNanos < LONGEST.toNanos();
    }
}
