package io.raftlock.client.internal.request;

import io.raftlock.client.LockRefusedException;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.protocol.LockMode;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Limits the number of a client's <i>open calls</i>, which are the acquires that have no result
 * yet, and records their metrics. This class is thread-safe.
 */
public final class OpenCalls {
    /** The maximum number of pending acquires per client. */
    public static final int MAX = 100_000;

    private final Loop loop;
    private final ClientMetrics metrics;
    private final AtomicInteger count = new AtomicInteger();

    public OpenCalls(Loop loop, ClientMetrics metrics) {
        this.loop = loop;
        this.metrics = metrics;
    }

    ClientMetrics metrics() {
        return metrics;
    }

    /**
     * Counts a new call, and returns whether the count is still within {@link #MAX}. The call is
     * counted in either case.
     */
    public boolean add(AcquireCall call) {
        if (isMeasured(call)) {
            call.markWaitStart(loop.nanoTime());
            metrics.waiting();
        }
        return count.incrementAndGet() <= MAX;
    }

    void recordOutcome(AcquireCall call, ClientMetrics.Outcome outcome) {
        count.decrementAndGet();
        if (isMeasured(call)) {
            metrics.acquired(call.lock(), outcome, loop.nanoTime() - call.waitStartNanos());
        }
    }

    void recordFailure(AcquireCall call, Supplier<? extends RuntimeException> exception) {
        boolean isRefused = isMeasured(call) && isRefusal(exception.get());
        recordOutcome(
                call, isRefused ? ClientMetrics.Outcome.REFUSED : ClientMetrics.Outcome.FAILED);
    }

    private static boolean isRefusal(RuntimeException thrown) {
        return thrown instanceof LockRefusedException || thrown instanceof IllegalArgumentException;
    }

    /**
     * Whether the wait is measured. Waits that may last as long as the application, such as an
     * election candidate's, are excluded.
     */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    private boolean isMeasured(AcquireCall call) {
        return metrics != ClientMetrics.NONE && !call.expectsLongWait();
    }

    /** Starts recording metrics for a hold. Must be called before the owner receives the hold. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    void measure(Hold hold) {
        if (metrics != ClientMetrics.NONE && hold.mode().kind() != LockMode.Kind.LATCH) {
            hold.measure(metrics);
        }
    }
}
