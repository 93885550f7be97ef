package io.raftlock.server.session;

import java.util.concurrent.TimeUnit;

/**
 * The clock for hold time limits and {@linkplain TtlCheckpoints TTL checkpoints}. It starts at the
 * last timestamp in the log and advances at the rate of the leader's monotonic clock. It therefore
 * never goes backwards, never runs faster than real time, and stops while there is no leader or it
 * is {@linkplain #pause paused}. For use by any thread.
 */
public final class ClusterClock {
    private record Base(long millis, long atNanos, boolean isRunning) {}

    /**
     * The reading from which the clock advances. It is a single object, so that readers never see a
     * partial update.
     */
    private volatile Base base = new Base(0, 0, false);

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
        set(Math.max(stampMillis, stoppedMillis), nowNanos);
    }

    /** Stops the clock until the next {@link #start}. */
    public synchronized void stop(long nowNanos) {
        isStarted = false;
        set(millis(nowNanos), nowNanos);
    }

    /** Stops the clock until as many calls of {@link #resume}, whoever leads meanwhile. */
    public synchronized void pause(long nowNanos) {
        pauses++;
        set(millis(nowNanos), nowNanos);
    }

    public synchronized void resume(long nowNanos) {
        pauses--;
        set(millis(nowNanos), nowNanos);
    }

    private void set(long millis, long nowNanos) {
        base = new Base(millis, nowNanos, isStarted && pauses == 0);
    }

    /** Returns the cluster clock in milliseconds. */
    public long millis(long nowNanos) {
        Base current = base;
        return current.isRunning
                ? current.millis + TimeUnit.NANOSECONDS.toMillis(nowNanos - current.atNanos)
                : current.millis;
    }
}
