package io.raftlock.client;

/**
 * A lock operation failed. The subclasses say what that means for the caller: refused, cluster not
 * reached, session ended, or outcome unknown. The loss of a held lock is reported by {@link
 * LockLostException}, which is not a subclass because {@link
 * java.util.concurrent.locks.Lock#unlock} is expected to throw an {@link
 * IllegalMonitorStateException}.
 */
public abstract sealed class LockException extends RuntimeException
        permits ClusterUnavailableException,
                LockRefusedException,
                OutcomeUnknownException,
                SessionExpiredException {
    LockException(String message) {
        super(message);
    }
}
