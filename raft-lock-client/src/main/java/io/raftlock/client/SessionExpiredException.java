package io.raftlock.client;

/**
 * The session ended while the call was waiting, so the call has lost its position in the queue and
 * holds nothing. The next call opens a new session.
 */
public final class SessionExpiredException extends LockException {
    private final LossReason reason;

    SessionExpiredException(LossReason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Returns why the session ended. */
    public LossReason reason() {
        return reason;
    }
}
