package io.raftlock.client;

/**
 * A held lock was lost before its owner released it, so others may have held it since. This is an
 * {@link IllegalMonitorStateException}, because {@link java.util.concurrent.locks.Lock#unlock} may
 * throw that type. A thread that never held the lock gets an {@code IllegalMonitorStateException}
 * that is not a {@code LockLostException}.
 */
public final class LockLostException extends IllegalMonitorStateException {
    private final LossReason reason;

    LockLostException(LossReason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Returns why the lock was lost. */
    public LossReason reason() {
        return reason;
    }
}
