package io.raftlock.cli;

import java.util.concurrent.CompletionException;

/** A node did not answer a request. The message says why, without a name or an address. */
final class NoAnswerException extends RuntimeException {
    NoAnswerException(String why, Throwable cause) {
        super(why, cause);
    }

    /** Returns the message of a future's unwrapped failure. */
    static String why(Throwable failure) {
        return String.valueOf(cause(failure).getMessage());
    }

    /** Returns a future's failure, unwrapping a {@link CompletionException}. */
    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }
}
