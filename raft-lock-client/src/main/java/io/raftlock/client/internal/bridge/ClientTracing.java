package io.raftlock.client.internal.bridge;

import io.raftlock.protocol.LockRequest;

import java.util.concurrent.Executor;

/**
 * Records each wait for a lock as a span in the application's traces. The default methods record
 * nothing. Implementations run application code, so the client's event loop must never call them.
 * Exceptions from the application code are not propagated.
 */
public interface ClientTracing {
    ClientTracing NONE = new ClientTracing() {};

    /**
     * One wait for a lock. Any thread but the event loop may end the span. Only the first call of
     * {@link #end} or {@link #fail} has an effect.
     */
    interface Span {
        Span NONE = new Span() {};

        default void end(ClientMetrics.Outcome outcome) {}

        /** Ends the span with the exception that the caller gets. */
        default void fail(Throwable thrown) {}
    }

    /** Starts a span in the trace of the current thread. */
    default Span startWait(LockRequest lock) {
        return Span.NONE;
    }

    /**
     * Captures the trace context of the current thread.
     *
     * @return an executor that runs each task in that context, directly on the thread that submits
     *     it
     */
    default Executor captureContext() {
        return Runnable::run;
    }
}
