package io.raftlock.spring.boot;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;

/** The lock that one call of a {@link Locked} method needs, and how it is acquired. */
final class LockRequest {
    private static final Logger LOG = LoggerFactory.getLogger(LockRequest.class);

    private final LockedMethod method;
    private final DistributedLock lock;

    LockRequest(LockedMethod method, DistributedLock lock) {
        this.method = method;
        this.lock = lock;
    }

    /** Returns the names of all locks of a set, in order, or else the only name. */
    List<String> names() {
        return lock.names();
    }

    /** Returns whether this call cannot get its lock for as long as the other one holds its own. */
    boolean isBlockedBy(LockRequest holder) {
        return names().stream().anyMatch(holder.names()::contains);
    }

    /**
     * Acquires the lock for the current thread, which may hold it already.
     *
     * @return null if the call is to be skipped
     * @throws LockNotAcquiredException if the wait is over
     */
    @Nullable HeldLock acquireForThread() {
        Duration maxWait = method.maxWait();
        if (maxWait == null) {
            lock.lockWith(method.options());
            return new ThreadHeldLock(lock);
        }
        try {
            return lock.tryLock(maxWait, method.options()) ? new ThreadHeldLock(lock) : skip();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException(
                    "interrupted while waiting for the lock \"%s\"".formatted(lock.name()));
        }
    }

    /**
     * Acquires the lock as a grant, which no thread owns and which is not reentrant.
     *
     * @return null if the call is to be skipped
     * @throws LockNotAcquiredException if the wait is over
     */
    @Nullable HeldLock acquireGrant() {
        Duration maxWait = method.maxWait();
        LockGrant grant =
                maxWait == null
                        ? lock.acquire(method.options())
                        : lock.tryAcquire(maxWait, method.options()).orElse(null);
        return grant == null ? skip() : new GrantHeldLock(grant);
    }

    private @Nullable HeldLock skip() {
        if (!method.skipIfTaken()) {
            throw new LockNotAcquiredException(
                    lock.name(), Objects.requireNonNull(method.maxWait()));
        }
        LOG.debug("skipped a call, because the lock \"{}\" is taken", lock.name());
        return null;
    }
}
