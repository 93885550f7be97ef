package io.raftlock.client.internal.request;

import io.raftlock.client.LockRefusedException;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.protocol.LockMode;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The calls of a client that wait for locks: limits and measures them. Any thread. */
public final class OpenCalls {
    /** Calls of one client that may wait at the same time. */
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

    /** Begins a call; false if there are too many. */
    public boolean add(AcquireCall call) {
        if (isMeasured(call)) {
            call.begin(loop.nanoTime());
            metrics.waiting();
        }
        return count.incrementAndGet() <= MAX;
    }

    void settled(AcquireCall call, ClientMetrics.Outcome outcome) {
        count.decrementAndGet();
        if (isMeasured(call)) {
            metrics.acquired(call.lock(), outcome, loop.nanoTime() - call.begunNanos());
        }
    }

    void failed(AcquireCall call, Supplier<? extends RuntimeException> exception) {
        boolean isRefused = isMeasured(call) && isRefusal(exception.get());
        settled(call, isRefused ? ClientMetrics.Outcome.REFUSED : ClientMetrics.Outcome.FAILED);
    }

    private static boolean isRefusal(RuntimeException thrown) {
        return thrown instanceof LockRefusedException || thrown instanceof IllegalArgumentException;
    }

    /** Whether the time tells something: some calls wait for as long as their program runs. */
    private boolean isMeasured(AcquireCall call) {
        return metrics != ClientMetrics.NONE && !call.isPatient();
    }

    /** Measures a hold from now on; call this before anybody has it. */
    void measure(Hold hold) {
        if (metrics != ClientMetrics.NONE && hold.mode().kind() != LockMode.Kind.LATCH) {
            hold.measure(metrics);
        }
    }
}
