package io.raftlock.client.internal.session;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The period for which the client may trust its session and holds, by this process's clock. Any
 * thread may query it. The first thread that finds the lease expired makes that final, so that no
 * thread sees it live again.
 */
final class Lease {
    private static final long EXPIRED = Long.MIN_VALUE;

    /** Shortens the lease by 1 % of the TTL, to allow for clock drift between client and leader. */
    private static final int DRIFT_DIVISOR = 100;

    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int SUSPECT_DIVISOR = 3;

    private final long lengthNanos;
    private final long suspectAfterNanos;
    private final AtomicLong endNanos;

    /**
     * Starts the lease of a newly opened session.
     *
     * @param ttlNanos how long the cluster keeps the session after it last heard from the client
     * @param sentNanos when the frame that opened the session was sent
     */
    Lease(long ttlNanos, long sentNanos) {
        lengthNanos = ttlNanos - ttlNanos / DRIFT_DIVISOR - MARGIN_NANOS;
        suspectAfterNanos = ttlNanos / SUSPECT_DIVISOR;
        endNanos = new AtomicLong(avoidSentinel(sentNanos + lengthNanos));
    }

    boolean isLive(long nowNanos) {
        for (long current = endNanos.get(); current != EXPIRED; current = endNanos.get()) {
            if (nowNanos - current < 0) {
                return true;
            }
            if (endNanos.compareAndSet(current, EXPIRED)) {
                return false;
            }
        }
        return false;
    }

    /**
     * Extends the lease, unless it has expired.
     *
     * @param sentNanos when the frame that the cluster has confirmed was sent
     */
    void confirm(long nowNanos, long sentNanos) {
        if (!isLive(nowNanos)) {
            return;
        }
        long wanted = avoidSentinel(sentNanos + lengthNanos);
        long current = endNanos.get();
        while (current != EXPIRED
                && wanted - current > 0
                && !endNanos.compareAndSet(current, wanted)) {
            current = endNanos.get();
        }
    }

    void expire() {
        endNanos.set(EXPIRED);
    }

    /** Returns the remaining time, or 0 if the lease has expired. */
    long leftNanos(long nowNanos) {
        long current = endNanos.get();
        return current == EXPIRED ? 0 : Math.max(0, current - nowNanos);
    }

    /**
     * Returns the time until the session becomes suspect, or 0 if it is suspect now. A session is
     * <i>suspect</i> once it has gone unconfirmed for a third of its TTL.
     */
    long suspectInNanos(long nowNanos) {
        return Math.max(0, leftNanos(nowNanos) - (lengthNanos - suspectAfterNanos));
    }

    /** Returns the time, adjusted if it happens to equal the {@link #EXPIRED} sentinel. */
    private static long avoidSentinel(long nanos) {
        return nanos == EXPIRED ? nanos + 1 : nanos;
    }
}
