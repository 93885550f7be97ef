package io.raftlock.spring.integration;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockException;
import io.raftlock.client.LockLostException;

import org.springframework.dao.CannotAcquireLockException;

import java.util.ConcurrentModificationException;

/**
 * Turns the client's exceptions into those of Spring's own registries: for an outage always, and
 * for other failures if it is enabled.
 */
final class SpringExceptions {
    private volatile boolean isEnabled;

    interface Attempt<X extends Exception> {
        boolean acquire() throws X;
    }

    void setEnabled(boolean enabled) {
        isEnabled = enabled;
    }

    /** Returns the options for a wait with a time limit. */
    AcquireOptions timed(AcquireOptions options) {
        return isEnabled ? options.failIfUnavailable() : options;
    }

    <X extends Exception> boolean acquire(Attempt<X> attempt) throws X {
        try {
            return attempt.acquire();
        } catch (LockException | LockLostException failure) {
            throw isEnabled || failure instanceof ClusterUnavailableException
                    ? new CannotAcquireLockException(failure.toString(), failure)
                    : failure;
        }
    }

    void unlock(Runnable unlock) {
        try {
            unlock.run();
        } catch (LockLostException lost) {
            throw isEnabled ? new ConcurrentModificationException(lost.getMessage(), lost) : lost;
        }
    }

    void renew(Runnable renew) {
        try {
            renew.run();
        } catch (LockLostException lost) {
            throw isEnabled ? new IllegalStateException(lost.getMessage(), lost) : lost;
        }
    }
}
