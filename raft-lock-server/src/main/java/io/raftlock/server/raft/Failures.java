package io.raftlock.server.raft;

import io.raftlock.thread.Daemons;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Records the node's first fatal failure. During startup, that failure aborts the start; afterwards
 * it is passed to the fatal handler, once. Thread-safe.
 */
public final class Failures {
    /** Long enough to send the message that asks another member to take over leadership. */
    private static final Duration HANDOVER_TIME = Duration.ofMillis(200);

    /** A fatal failure; {@code what} is the message for the operator. */
    public record Failure(String what, Throwable cause) {}

    private final FatalHandler handler;
    private final AtomicReference<@Nullable Failure> firstFailure = new AtomicReference<>();
    private final AtomicBoolean isReported = new AtomicBoolean();
    private volatile boolean isStarted;

    public Failures(FatalHandler handler) {
        this.handler = handler;
    }

    /** Records a failure and, if startup is complete, passes the first one to the fatal handler. */
    public void report(String message, Throwable cause) {
        Failure failure = note(message, cause);
        if (isStarted && isReported.compareAndSet(false, true)) {
            handler.fatal(failure.what(), failure.cause());
        }
    }

    /**
     * Reports a failure after a short delay that allows for a leadership handover. Meant for
     * failures that the Raft engine detects itself: the engine stops responding and, if this node
     * is the leader, asks another member to take over. The delay lets that request be sent, which
     * saves the cluster an election timeout.
     */
    public void reportAfterHandover(String message, Throwable cause) {
        note(message, cause);
        Thread thread =
                Daemons.newThread(
                        "raft-fatal",
                        () -> {
                            // Sleep until the deadline.
                            Polling.until(() -> false, Polling.deadlineIn(HANDOVER_TIME));
                            report(message, cause);
                        });
        thread.start();
    }

    /**
     * Records a failure without calling the fatal handler, and returns the first one recorded. Call
     * this before passing an error on to the engine, because the engine's own report omits the
     * reason.
     */
    public Failure note(String message, Throwable cause) {
        Failure newFailure = new Failure(message, cause);
        Failure earlierFailure = firstFailure.compareAndExchange(null, newFailure);
        return earlierFailure == null ? newFailure : earlierFailure;
    }

    /** Whether any failure has been recorded. */
    public boolean haveOccurred() {
        return firstFailure.get() != null;
    }

    /**
     * Marks startup as complete. Returns the failure that occurred during startup, or null if there
     * was none, in which case a later failure goes to the fatal handler.
     */
    public @Nullable Failure started() {
        isStarted = true;
        Failure failure = firstFailure.get();
        return failure != null && isReported.compareAndSet(false, true) ? failure : null;
    }

    /**
     * Marks startup as failed, and returns the recorded failure, or null if there is none. The
     * fatal handler is never called after this.
     */
    public @Nullable Failure startFailed() {
        isReported.set(true);
        return firstFailure.get();
    }
}
