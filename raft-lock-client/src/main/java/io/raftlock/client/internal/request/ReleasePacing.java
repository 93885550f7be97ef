package io.raftlock.client.internal.request;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether an async release should <i>linger</i>, that is, be delayed briefly so that it is
 * sent together with the next acquire. Owned by the loop.
 *
 * <p>A release and an acquire share a log entry only if they are written together, but the loop
 * often runs before the caller has submitted the acquire. A release therefore lingers if each of
 * the last few releases was closely followed by an acquire. Any other release is sent at once.
 */
final class ReleasePacing {
    /** How long a release lingers. Netty's timers may round this up to a millisecond. */
    static final long LINGER_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    /**
     * How many releases in a row must be closely followed by an acquire before releases linger. A
     * lower threshold would delay the last release of any task that takes a few locks in turn.
     */
    private static final int STREAK_TO_LINGER = 8;

    private int streak;
    private boolean awaitsAcquire;
    private long lastReleaseNanos;

    /** Records a release, and returns whether it should linger. */
    boolean recordRelease(long nowNanos) {
        if (awaitsAcquire) {
            streak = 0;
        }
        awaitsAcquire = true;
        lastReleaseNanos = nowNanos;
        return streak == STREAK_TO_LINGER;
    }

    /** Whether no acquire has come since the last release. */
    boolean awaitsAcquire() {
        return awaitsAcquire;
    }

    /** Records the first acquire after a release. */
    void recordAcquire(long nowNanos) {
        awaitsAcquire = false;
        streak =
                nowNanos - lastReleaseNanos < LINGER_NANOS
                        ? Math.min(streak + 1, STREAK_TO_LINGER)
                        : 0;
    }
}
