package io.raftlock.server.memory;

import io.raftlock.server.backup.FirstState;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Assigns the indexes of an in-memory log so that its fencing tokens, which are derived from the
 * indexes, are above those of earlier clusters and below those of later ones. The first index is
 * computed from the wall clock, as in a restored cluster. An in-memory log could use up indexes
 * faster than the clock advances, and so reach the tokens of a later cluster; this class throttles
 * the log to prevent that. Owned by the log's thread.
 */
final class ClockedIndexes implements LongUnaryOperator {
    /** The clock time that one index represents, rounded up. */
    private static final long NANOS_PER_ENTRY =
            TimeUnit.SECONDS.toNanos(1) / FirstState.MAX_ENTRIES_PER_SECOND + 1;

    private final Supplier<Instant> wallClock;
    private final LongSupplier nanoClock;
    private long minIndex;
    private long nextDueNanos;

    ClockedIndexes(Supplier<Instant> wallClock, LongSupplier nanoClock) {
        this.wallClock = wallClock;
        this.nanoClock = nanoClock;
        skipToClock();
    }

    /**
     * Advances the next index to match the wall clock, so that its tokens exceed those that any
     * cluster has issued so far.
     */
    void skipToClock() {
        minIndex = FirstState.indexAt(wallClock.get(), 0);
        nextDueNanos = nanoClock.getAsLong() + 2 * NANOS_PER_ENTRY;
    }

    /**
     * Returns the index of the next entry. Waits until the time that the index represents has
     * passed, so that any cluster started later issues higher tokens.
     */
    @Override
    public long applyAsLong(long lastIndex) {
        while (nanoClock.getAsLong() - nextDueNanos < 0) {
            // The wait lasts microseconds, which is too short to sleep.
            Thread.onSpinWait();
        }
        nextDueNanos += NANOS_PER_ENTRY;
        return Math.max(lastIndex + 1, minIndex);
    }
}
