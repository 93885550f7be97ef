package io.raftlock.client.internal.session;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The period for which the client may trust its session and holds, by this process's clock. This
 * class is thread-safe. Expiry is permanent: once any thread has found the lease expired, no thread
 * sees it as live again.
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
     * @param sentNanos when the request that opened the session was sent
     */
    Lease(long ttlNanos, long sentNanos) {
        lengthNanos = ttlNanos - ttlNanos / DRIFT_DIVISOR - MARGIN_NANOS;
        suspectAfterNanos = ttlNanos / SUSPECT_DIVISOR;
        endNanos = new AtomicLong(avoidSentinel(sentNanos + lengthNanos));
    }

    boolean isLive(long nowNanos) {
        for (long currentEndNanos = endNanos.get();
                currentEndNanos != EXPIRED;
                currentEndNanos = endNanos.get()) {
            if (nowNanos - currentEndNanos < 0) {
                return true;
            }
            if (endNanos.compareAndSet(currentEndNanos, EXPIRED)) {
                return false;
            }
        }
        return false;
    }

    /**
     * Extends the lease, unless it has expired.
     *
     * @param sentNanos the send time of the request that the cluster has acknowledged
     */
    void confirm(long nowNanos, long sentNanos) {
        if (!isLive(nowNanos)) {
            return;
        }
        long newEndNanos = avoidSentinel(sentNanos + lengthNanos);
        long currentEndNanos = endNanos.get();
        while (currentEndNanos != EXPIRED
                && newEndNanos - currentEndNanos > 0
                && !endNanos.compareAndSet(currentEndNanos, newEndNanos)) {
            currentEndNanos = endNanos.get();
        }
    }

    void expire() {
        endNanos.set(EXPIRED);
    }

    /** Returns the remaining time, or 0 if the lease has expired. */
    long leftNanos(long nowNanos) {
        long currentEndNanos = endNanos.get();
        return currentEndNanos == EXPIRED ? 0 : Math.max(0, currentEndNanos - nowNanos);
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
