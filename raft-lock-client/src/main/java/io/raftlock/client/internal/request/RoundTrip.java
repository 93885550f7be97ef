package io.raftlock.client.internal.request;

import io.raftlock.client.internal.base.Loop;

import java.util.concurrent.TimeUnit;

/**
 * How long the cluster takes to answer an acquire, as measured by the client. Updated by the loop;
 * any thread may read it.
 */
public final class RoundTrip {
    /** The minimum response grace period; see {@link #graceNanos}. */
    private static final long SHORTEST_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The maximum response grace period. */
    private static final long LONGEST_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time that a client gets to connect, open a session and receive its first answer. */
    private static final long STARTUP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The first answers in a process are slow, because classes are still being loaded. */
    private static final int WARM_UP_ANSWERS = 8;

    private final Loop loop;
    private volatile long typicalNanos;

    /** The longest recent response time, which decays a little with each answer. */
    private volatile long slowestNanos;

    private volatile boolean isWarmedUp;
    private volatile boolean hasAcquired;
    private volatile long startupEndNanos;
    private int answerCount;

    public RoundTrip(Loop loop) {
        this.loop = loop;
    }

    /**
     * Records a response time. An outlier barely raises the typical time, because a pause of the
     * leader or of this process does not predict the next response.
     */
    void recordResponse(long sentNanos) {
        long sampleNanos = loop.nanoTime() - sentNanos;
        long typical = typicalNanos;
        if (answerCount == 0) {
            startupEndNanos = sentNanos;
            typical = sampleNanos;
        } else if (sampleNanos < typical) {
            typical -= (typical - sampleNanos) / 2;
        } else {
            typical = Math.min(sampleNanos, typical + typical / 4 + 1);
        }
        typicalNanos = typical;
        slowestNanos = Math.max(sampleNanos, slowestNanos - slowestNanos / 32);
        if (!isWarmedUp) {
            answerCount++;
            isWarmedUp = answerCount > WARM_UP_ANSWERS;
        }
    }

    /**
     * Returns how a timed acquire should wait. An acquire whose timeout is shorter than the typical
     * response time does not queue: the lock would be granted to a caller who has given up.
     */
    public AcquireCall.WaitMode waitModeFor(long timeoutNanos) {
        return isWarmedUp && timeoutNanos < typicalNanos
                ? AcquireCall.WaitMode.NONE
                : AcquireCall.WaitMode.LIMITED;
    }

    /**
     * Returns the response grace period: how long a timed acquire may wait past its timeout for its
     * first response.
     */
    long graceNanos() {
        long slowest = slowestNanos;
        return Math.min(LONGEST_GRACE_NANOS, Math.max(SHORTEST_GRACE_NANOS, slowest + slowest / 4));
    }

    /** Gives the next acquire a new startup allowance, and measures the response time anew. */
    public void reset() {
        hasAcquired = false;
        isWarmedUp = false;
        answerCount = 0;
    }

    /** Called for each acquire. The first one begins the startup allowance. */
    void recordAcquire() {
        if (!hasAcquired) {
            startupEndNanos = loop.nanoTime() + STARTUP_NANOS;
            hasAcquired = true;
        }
    }

    /** Returns the rest of the startup allowance, which ends early with the first answer. */
    long startupLeftNanos() {
        return hasAcquired ? Math.max(0, startupEndNanos - loop.nanoTime()) : STARTUP_NANOS;
    }

    /** Returns the longest time that an acquire whose timeout passes now may still take. */
    public long longestGraceNanos() {
        return startupLeftNanos() + LONGEST_GRACE_NANOS;
    }
}
