package io.raftlock.client.internal.hold;

/**
 * Converts deadlines on the cluster clock to this process's clock, erring on the early side. Owned
 * by the loop.
 *
 * <p>Suppose that a request is sent at local time {@code sent}, and its response carries the
 * cluster time {@code clock}. Then the cluster clock read {@code clock} at {@code sent} or later.
 * The cluster clock runs at most 1 % faster than the local one, so it does not reach a deadline
 * before {@code sent + 0.99 (deadline - clock)}. Every response gives a valid lower bound, so the
 * greatest one is used: {@code offsetNanos} is the greatest {@code sent - 0.99 clock} seen.
 *
 * <p>If the leader's clock jumps forward or this process's clock stops, the stored offset yields
 * deadlines that are too late. When a message reveals this, the offset is estimated from that
 * message's arrival time. The estimate is too late by at most the message's delay, and is used
 * until the next response.
 */
public final class LocalDeadlines {
    /** Nanoseconds in a millisecond, less 1 % for the drift between the clocks. */
    private static final long SAFE_NANOS_PER_MILLI = 990_000;

    /** The cluster clock is rounded down to milliseconds. */
    private static final long ROUNDING_NANOS = 1_000_000;

    private boolean hasOffset;
    private boolean isEstimate;
    private long offsetNanos;

    /**
     * Records that the cluster clock has reached {@code clockMillis}. If the stored offset places
     * that time in the future, the offset yields deadlines that are too late, and is corrected.
     */
    public void reached(long clockMillis, long nowNanos) {
        long maxOffsetNanos = nowNanos - clockMillis * SAFE_NANOS_PER_MILLI;
        if (hasOffset && offsetNanos - maxOffsetNanos > ROUNDING_NANOS) {
            offsetNanos = maxOffsetNanos;
            isEstimate = true;
        }
    }

    /**
     * Updates the offset from a response's cluster time and the time at which its request was sent.
     */
    public void sample(long sentNanos, long clockMillis) {
        long candidate = sentNanos - clockMillis * SAFE_NANOS_PER_MILLI;
        if (!hasOffset || isEstimate || candidate - offsetNanos > 0) {
            offsetNanos = candidate;
            hasOffset = true;
            isEstimate = false;
        }
    }

    /**
     * Returns the earliest time at which a time limit can expire, given when its request was sent.
     */
    public static long earliestEnd(long firstSentNanos, long maxHoldMillis) {
        return firstSentNanos + maxHoldMillis * SAFE_NANOS_PER_MILLI;
    }

    /**
     * Returns the deadline on this process's clock.
     *
     * @param firstSentNanos when the request was first sent; it cannot have taken effect earlier
     * @param maxHoldMillis the guaranteed duration of the hold, counted from when the request takes
     *     effect
     */
    public long localDeadline(long deadlineMillis, long firstSentNanos, long maxHoldMillis) {
        long boundFromRequest = earliestEnd(firstSentNanos, maxHoldMillis);
        if (!hasOffset) {
            return boundFromRequest;
        }
        long boundFromClock = offsetNanos + deadlineMillis * SAFE_NANOS_PER_MILLI;
        return boundFromClock - boundFromRequest > 0 ? boundFromClock : boundFromRequest;
    }
}
