package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.protocol.ErrorCode;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * The result of a call without a grant, and what it says about the call's effect.
 *
 * @param detail description for reports
 */
record CallOutcome(Result result, String detail) {
    static final CallOutcome DONE = new CallOutcome(Result.OK, "");

    static CallOutcome fail(String detail) {
        return new CallOutcome(Result.FAIL, detail);
    }

    static CallOutcome info(String detail) {
        return new CallOutcome(Result.INFO, detail);
    }

    /**
     * Classifies an exception of an acquire. Cancelled and timed out calls have no lasting effect,
     * because the client revokes them in the background. A call that ended with its session may
     * have been granted before.
     *
     * @throws IllegalStateException if an acquire must not throw this
     */
    static CallOutcome ofAcquire(Throwable thrown) {
        Throwable cause = unwrapped(thrown);
        // The checks compare this with the log, so no other bad argument goes unnoticed.
        return cause.getClass() == IllegalArgumentException.class
                ? fail(ErrorCode.TOO_MANY_PERMITS.name())
                : ofRequest(cause);
    }

    private static CallOutcome ofRequest(Throwable cause) {
        String name = cause.getClass().getSimpleName();
        if (cause instanceof LockRefusedException refused) {
            return fail(refused.code().name());
        }
        if (cause instanceof ClusterUnavailableException
                || cause instanceof CancellationException
                || cause instanceof InterruptedException
                || cause instanceof TimeoutException) {
            return fail(name);
        }
        if (cause instanceof SessionExpiredException || cause instanceof LockLostException) {
            return info(name);
        }
        return closedOr(cause);
    }

    /**
     * Classifies an exception of a release.
     *
     * @throws IllegalStateException if a release must not throw this
     */
    static CallOutcome ofRelease(Throwable thrown) {
        Throwable cause = unwrapped(thrown);
        if (cause instanceof LockLostException lost) {
            return info("lost: " + lost.reason());
        }
        if (cause instanceof OutcomeUnknownException) {
            return info("unknown");
        }
        return closedOr(cause);
    }

    /**
     * Classifies an exception of a call that acquires nothing.
     *
     * @throws IllegalStateException if such a call must not throw this
     */
    static CallOutcome ofCommand(Throwable thrown) {
        return unwrapped(thrown) instanceof OutcomeUnknownException
                ? info("unknown")
                : ofRequest(unwrapped(thrown));
    }

    /** A closed client throws exactly this class. */
    private static CallOutcome closedOr(Throwable cause) {
        if (cause.getClass() == IllegalStateException.class) {
            return info(Event.Returned.CLOSED);
        }
        throw new IllegalStateException("unexpected exception of a call", cause);
    }

    private static Throwable unwrapped(Throwable thrown) {
        Throwable cause = thrown.getCause();
        boolean wrapped =
                thrown instanceof ExecutionException || thrown instanceof CompletionException;
        return wrapped && cause != null ? unwrapped(cause) : thrown;
    }
}
