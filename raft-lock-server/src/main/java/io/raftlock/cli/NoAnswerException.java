package io.raftlock.cli;

import java.util.concurrent.CompletionException;

/**
 * Thrown when a node does not respond to a request. The message gives the reason, without the
 * node's name or address.
 */
final class NoAnswerException extends RuntimeException {
    NoAnswerException(String reason, Throwable cause) {
        super(reason, cause);
    }

    /** Returns the message of a future's unwrapped failure. */
    static String reasonOf(Throwable failure) {
        return String.valueOf(unwrap(failure).getMessage());
    }

    /** Returns a future's failure, unwrapping a {@link CompletionException}. */
    static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }
}
