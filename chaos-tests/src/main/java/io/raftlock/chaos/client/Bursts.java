package io.raftlock.chaos.client;

import java.util.concurrent.TimeUnit;

/**
 * Reduces the load by letting actors begin their cycles only in a part of each period. All clients
 * share the machine's clock, so they work at the same time. Unlike a lower rate, this keeps locks
 * contended and entries batched.
 *
 * @param percent how much of each period is for work
 */
public record Bursts(int percent) {
    /** The environment variable from which a client reads the percentage. */
    public static final String VARIABLE = "RAFT_LOCK_CHAOS_LOAD";

    /** Far below the time bounds of the checks, which count the pauses against the cluster. */
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    static Bursts ofProcess() {
        return new Bursts(Integer.parseInt(System.getenv().getOrDefault(VARIABLE, "100")));
    }

    /** Returns the time until the next burst, or 0 during one. */
    long pauseNanos(long nowNanos) {
        long elapsed = Math.floorMod(nowNanos, PERIOD_NANOS);
        return elapsed < PERIOD_NANOS * percent / 100 ? 0 : PERIOD_NANOS - elapsed;
    }
}
