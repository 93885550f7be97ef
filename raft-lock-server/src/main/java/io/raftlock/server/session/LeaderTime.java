package io.raftlock.server.session;

/**
 * Monotonic time without the pauses of this process (a long garbage collection, SIGSTOP, a stalled
 * machine). It measures the TTL of sessions: keep-alives that arrive during a pause cannot be read,
 * so the pause must not count. Written by the tick thread, read by any thread.
 */
public final class LeaderTime {
    /**
     * Leader time as of the last tick.
     *
     * @param pausedNanos the total monotonic time excluded so far
     * @param limitNanos the cap on leader time until the next tick. A keep-alive read after a
     *     pause, but before the tick that detects it, must not get a timestamp that includes the
     *     pause
     */
    private record Tick(long pausedNanos, long limitNanos) {}

    private volatile Tick lastTick;

    /** Starts with leader time equal to the monotonic clock. */
    public LeaderTime(long nowNanos) {
        lastTick = new Tick(0, nowNanos);
    }

    /** Converts a monotonic time to leader time. */
    public long at(long nowNanos) {
        Tick tick = lastTick;
        long leaderNanos = nowNanos - tick.pausedNanos;
        return leaderNanos - tick.limitNanos > 0 ? tick.limitNanos : leaderNanos;
    }

    /**
     * Records a tick.
     *
     * @param pausedNanos how long the process was paused since the last tick
     * @param maxIntervalNanos how far leader time may advance before the next tick
     */
    void recordTick(long nowNanos, long pausedNanos, long maxIntervalNanos) {
        long totalPausedNanos = lastTick.pausedNanos + pausedNanos;
        lastTick = new Tick(totalPausedNanos, nowNanos - totalPausedNanos + maxIntervalNanos);
    }
}
