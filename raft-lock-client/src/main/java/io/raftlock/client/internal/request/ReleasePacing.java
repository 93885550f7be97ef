package io.raftlock.client.internal.request;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a release that is not awaited lingers for the next acquire. Owned by the loop.
 *
 * <p>Both share a log entry only if they are written together, and the loop often runs before the
 * caller has got from one to the other. So a release lingers if acquires have closely followed the
 * last few. Any other release is sent at once.
 */
final class ReleasePacing {
    /** Netty's timers may round this up to a millisecond. */
    static final long LINGER_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    /** Fewer would delay the last release of each request that takes a few locks in turn. */
    private static final int FOLLOWED_IN_A_ROW = 8;

    private int followed;
    private boolean awaitsAcquire;
    private long releasedNanos;

    /** Notes a release, and returns whether it lingers. */
    boolean released(long nowNanos) {
        if (awaitsAcquire) {
            followed = 0;
        }
        awaitsAcquire = true;
        releasedNanos = nowNanos;
        return followed == FOLLOWED_IN_A_ROW;
    }

    /** Whether no acquire has come since the last release. */
    boolean awaitsAcquire() {
        return awaitsAcquire;
    }

    /** Notes the first acquire after a release. */
    void acquired(long nowNanos) {
        awaitsAcquire = false;
        followed =
                nowNanos - releasedNanos < LINGER_NANOS
                        ? Math.min(followed + 1, FOLLOWED_IN_A_ROW)
                        : 0;
    }
}
