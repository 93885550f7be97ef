package io.raftlock.spring.boot;

import io.raftlock.client.ClusterUnavailableException;

import java.time.Duration;

/**
 * A {@link Locked} method did not run, because its lock was not acquired in time. If the cluster
 * did not respond, the cause is a {@link ClusterUnavailableException}.
 */
public final class LockNotAcquiredException extends RuntimeException {
    private final String lockName;

    LockNotAcquiredException(String lockName, Duration waited) {
        super(message(lockName, waited, "another holder has it"));
        this.lockName = lockName;
    }

    LockNotAcquiredException(String lockName, Duration waited, ClusterUnavailableException cause) {
        super(message(lockName, waited, "the cluster is unavailable"), cause);
        this.lockName = lockName;
    }

    private static String message(String lockName, Duration waited, String reason) {
        return "the lock \"%s\" was not acquired within %s ms: %s"
                .formatted(lockName, waited.toMillis(), reason);
    }

    /** Returns the name of the lock. */
    public String lockName() {
        return lockName;
    }
}
