package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;

import org.jspecify.annotations.Nullable;

/**
 * {@link HighWaterMarks} has no mark for a lock, and could not learn from the cluster whether a
 * token is stale. The task has not run, and the caller may still hold the lock. The message gives
 * the reason and the remedy.
 */
public final class UnverifiedTokenException extends RuntimeException {
    private final String lockName;
    private final FencingToken token;

    UnverifiedTokenException(
            String lockName,
            FencingToken token,
            String reason,
            String remedy,
            @Nullable Throwable cause) {
        super(
                "the token %s of the lock \"%s\" cannot be verified, because %s: %s"
                        .formatted(token.value(), lockName, reason, remedy),
                cause);
        this.lockName = lockName;
        this.token = token;
    }

    /** Returns the name of the lock that the token was presented for. */
    public String lockName() {
        return lockName;
    }

    /** Returns the token that could not be verified. */
    public FencingToken token() {
        return token;
    }
}
