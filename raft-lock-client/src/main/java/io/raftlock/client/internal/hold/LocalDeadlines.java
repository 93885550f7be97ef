package io.raftlock.client.internal.hold;

/**
 * Converts deadlines on the cluster clock to this process's clock, erring on the early side. Owned
 * by the loop.
 *
 * <p>An answer with the cluster time {@code clock}, to a frame sent at {@code sent}, shows that the
 * cluster clock read {@code clock} at {@code sent} or later. The cluster clock runs at most 1 %
 * faster than the local one, so it does not reach a deadline before {@code sent + 0.99 (deadline -
 * clock)}. Each answer gives such a bound and all of them hold, so the bound that lies furthest in
 * the future is used: {@code base} is the greatest {@code sent - 0.99 clock} seen.
 *
 * <p>If the leader's clock jumps forward or this process's clock stops, the earlier bounds are too
 * late. A message that shows the cluster clock to be ahead of those bounds replaces them with an
 * estimate. The estimate is too late by at most the message's delay, and is used until the next
 * answer.
 */
public final class LocalDeadlines {
    /** Nanoseconds in a millisecond, less 1 % for the drift between the clocks. */
    private static final long SAFE_NANOS_PER_MILLI = 990_000;

    /** The cluster clock is rounded down to milliseconds. */
    private static final long ROUNDING_NANOS = 1_000_000;

    private boolean hasBound;
    private boolean isEstimate;
    private long base;

    /**
     * Records that the cluster clock has reached the given time, and replaces the bound if it
     * proves to be too late.
     */
    public void reached(long clockMillis, long nowNanos) {
        long maxBase = nowNanos - clockMillis * SAFE_NANOS_PER_MILLI;
        if (hasBound && base - maxBase > ROUNDING_NANOS) {
            base = maxBase;
            isEstimate = true;
        }
    }

    /**
     * Updates the bound from a response's cluster time and the time at which its request was sent.
     */
    public void sample(long sentNanos, long clockMillis) {
        long candidate = sentNanos - clockMillis * SAFE_NANOS_PER_MILLI;
        if (!hasBound || isEstimate || candidate - base > 0) {
            base = candidate;
            hasBound = true;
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
        long fromRequest = earliestEnd(firstSentNanos, maxHoldMillis);
        if (!hasBound) {
            return fromRequest;
        }
        long fromClock = base + deadlineMillis * SAFE_NANOS_PER_MILLI;
        return fromClock - fromRequest > 0 ? fromClock : fromRequest;
    }
}
