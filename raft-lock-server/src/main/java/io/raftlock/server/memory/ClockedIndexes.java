package io.raftlock.server.memory;

import io.raftlock.server.backup.FirstState;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Numbers the entries of a log in memory so that its tokens are above those of earlier clusters and
 * below those of later ones. Indexes start at the clock, as the tokens of a restored cluster do,
 * and never overtake it: without a disk to slow it down, a log could. Owned by the log's thread.
 */
final class ClockedIndexes implements LongUnaryOperator {
    /** Rounded up. */
    private static final long NANOS_PER_ENTRY =
            TimeUnit.SECONDS.toNanos(1) / FirstState.MAX_ENTRIES_PER_SECOND + 1;

    private final Supplier<Instant> wallClock;
    private final LongSupplier nanoClock;
    private long clockIndex;
    private long nextDueNanos;

    ClockedIndexes(Supplier<Instant> wallClock, LongSupplier nanoClock) {
        this.wallClock = wallClock;
        this.nanoClock = nanoClock;
        skipToClock();
    }

    /** Makes the next entry's tokens higher than all that any cluster has issued until now. */
    void skipToClock() {
        clockIndex = FirstState.indexAt(wallClock.get(), 0);
        nextDueNanos = nanoClock.getAsLong() + 2 * NANOS_PER_ENTRY;
    }

    /** Returns the index of the next entry, once the clock has passed all its tokens. */
    @Override
    public long applyAsLong(long lastIndex) {
        while (nanoClock.getAsLong() - nextDueNanos < 0) {
            // For some microseconds, which is too short to sleep.
            Thread.onSpinWait();
        }
        nextDueNanos += NANOS_PER_ENTRY;
        return Math.max(lastIndex + 1, clockIndex);
    }
}
