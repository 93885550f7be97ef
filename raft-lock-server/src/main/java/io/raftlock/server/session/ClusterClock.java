package io.raftlock.server.session;

import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The clock for hold time limits and {@linkplain TtlCheckpoints TTL checkpoints}. It starts at the
 * last timestamp in the log and advances at the rate of the leader's monotonic clock. It therefore
 * never goes backwards, never runs faster than real time, and stops while there is no leader or it
 * has reached a {@linkplain #limit limit}. For use by any thread; its methods are synchronized.
 */
public final class ClusterClock {
    /** The reading from which the clock advances, and the monotonic time of that reading. */
    private long baseMillis;

    private long baseNanos;

    /** The highest reading so far. A caller's time is stale if its thread was delayed. */
    private long latestMillis;

    /** The term of the last {@link #start}. */
    private long lastTerm;

    private boolean isStarted;

    /** The readings that the clock must not pass. */
    private final Queue<Long> limits = new PriorityQueue<>();

    /**
     * Starts the clock from the given timestamp. If this node is resuming its own term, as after a
     * failed leadership transfer, entries with later timestamps may be in flight, so the clock
     * resumes no earlier than where it stopped.
     */
    public synchronized void start(long term, long stampMillis, long nowNanos) {
        // The reading at which the clock stopped, if this node is resuming its own term.
        long stoppedMillis = term == lastTerm ? millis(nowNanos) : 0;
        lastTerm = term;
        isStarted = true;
        latestMillis = Math.max(stampMillis, stoppedMillis);
        baseMillis = latestMillis;
        baseNanos = nowNanos;
    }

    /** Stops the clock until the next {@link #start}. */
    public synchronized void stop(long nowNanos) {
        long _ = millis(nowNanos);
        isStarted = false;
    }

    /**
     * Lets the clock advance by no more than the given time until {@link #lift}, whoever leads
     * meanwhile.
     *
     * @return the limit
     */
    public synchronized long limit(long aheadMillis, long nowNanos) {
        long limit = millis(nowNanos) + aheadMillis;
        limits.add(limit);
        return limit;
    }

    /** Removes a limit. The clock does not make up for the time that it has stood still. */
    public synchronized void lift(long limit, long nowNanos) {
        if (millis(nowNanos) >= limit) {
            baseMillis = latestMillis;
            baseNanos = nowNanos;
        }
        limits.remove(limit);
    }

    /** Returns the cluster clock in milliseconds. */
    public synchronized long millis(long nowNanos) {
        if (isStarted) {
            long millis = baseMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - baseNanos);
            latestMillis =
                    Math.max(
                            latestMillis,
                            limits.isEmpty() ? millis : Math.min(millis, limits.element()));
        }
        return latestMillis;
    }
}
