package io.raftlock.server.session;

import java.util.concurrent.TimeUnit;

/**
 * The clock for hold time limits and {@linkplain TtlCheckpoints TTL checkpoints}. It starts at the
 * last timestamp in the log and advances at the rate of the leader's monotonic clock. It therefore
 * never goes backwards, never runs faster than real time, and stops while there is no leader or it
 * is {@linkplain #pause paused}. For use by any thread; its methods are synchronized.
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
    private int pauses;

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
        rebase(nowNanos);
        isStarted = false;
    }

    /** Stops the clock until as many calls of {@link #resume}, whoever leads meanwhile. */
    public synchronized void pause(long nowNanos) {
        rebase(nowNanos);
        pauses++;
    }

    public synchronized void resume(long nowNanos) {
        rebase(nowNanos);
        pauses--;
    }

    private void rebase(long nowNanos) {
        baseMillis = millis(nowNanos);
        baseNanos = nowNanos;
    }

    /** Returns the cluster clock in milliseconds. */
    public synchronized long millis(long nowNanos) {
        if (isStarted && pauses == 0) {
            latestMillis =
                    Math.max(
                            latestMillis,
                            baseMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - baseNanos));
        }
        return latestMillis;
    }
}
