package io.raftlock.spring.boot;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionExpiredException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Supplier;

/** The lock that one call of a {@link Locked} method needs, and how it is acquired. */
final class LockRequest {
    private static final Logger LOG = LoggerFactory.getLogger(LockRequest.class);

    private final LockedMethod method;
    private final LockKind kind;
    private final AcquireOptions options;
    private final RaftLockClient client;
    private final List<String> names;

    LockRequest(LockedMethod method, RaftLockClient client, List<String> names) {
        this.method = method;
        this.kind = method.kind();
        this.options = method.options();
        this.client = client;
        this.names = names.stream().distinct().sorted().toList();
    }

    /** Returns the names of all locks of a set, in order, or else the only name. */
    List<String> names() {
        return names;
    }

    @Nullable Duration maxHold() {
        return method.maxHold();
    }

    /** Returns whether this call cannot get its lock for as long as the other one holds its own. */
    boolean isBlockedBy(LockRequest holder) {
        return (kind.isExclusive() || holder.kind.isExclusive())
                && names.stream().anyMatch(holder.names::contains);
    }

    boolean wantsSamePermit(LockRequest other) {
        return kind.isSemaphore() && other.kind.isSemaphore() && names.equals(other.names);
    }

    /**
     * Acquires the lock for the current thread, which may hold it already. Permits are not
     * reentrant: each call takes one.
     *
     * @return null if the call is to be skipped
     * @throws LockNotAcquiredException if the wait is over
     */
    @Nullable HeldLock acquireForThread() {
        if (kind.isSemaphore()) {
            return acquirePermitForThread();
        }
        DistributedLock lock = kind.lock(client, names);
        HeldLock held = new ThreadHeldLock(lock, kind.isExclusive());
        return acquire(
                () -> {
                    lock.lockWith(options);
                    return held;
                },
                wait -> tryLock(lock, wait) ? Optional.of(held) : Optional.empty());
    }

    private boolean tryLock(DistributedLock lock, Duration wait) {
        try {
            return lock.tryLock(wait, options);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException(
                    "interrupted while waiting for the lock \"%s\"".formatted(name()));
        }
    }

    private @Nullable HeldLock acquirePermitForThread() {
        if (!method.skipIfTaken() && ThreadHeldPermit.count(name()) >= kind.permits()) {
            throw new IllegalStateException(
                    ("the call would wait for its own thread, which holds all permits of"
                                    + " \"%s\"; make it after the outer method or transaction has"
                                    + " ended")
                            .formatted(name()));
        }
        HeldLock permit = acquireGrant();
        return permit == null ? null : ThreadHeldPermit.of(permit);
    }

    /**
     * Acquires the lock as a grant, which no thread owns and which is not reentrant.
     *
     * @return null if the call is to be skipped
     * @throws LockNotAcquiredException if the wait is over
     */
    @Nullable HeldLock acquireGrant() {
        LockGrant grant;
        if (kind.isSemaphore()) {
            DistributedSemaphore semaphore = client.semaphore(name(), kind.permits());
            grant =
                    acquire(
                            () -> semaphore.acquire(1, options),
                            wait -> semaphore.tryAcquire(1, wait, options));
        } else {
            DistributedLock lock = kind.lock(client, names);
            grant = acquire(() -> lock.acquire(options), wait -> lock.tryAcquire(wait, options));
        }
        // A semaphore can be resized, so even its only permit does not exclude others for certain.
        return grant == null
                ? null
                : new GrantHeldLock(grant, kind.isExclusive() && !kind.isSemaphore());
    }

    private <T> @Nullable T acquire(Supplier<T> untimed, Function<Duration, Optional<T>> timed) {
        Duration maxWait = method.maxWait();
        if (maxWait == null) {
            return untimed.get();
        }
        long start = System.nanoTime();
        Optional<T> acquired;
        try {
            acquired = acrossSessions(timed, maxWait, start);
        } catch (ClusterUnavailableException outage) {
            // Neither a single try nor a client that fails fast has waited in vain.
            boolean hasTimedOut =
                    maxWait.compareTo(Duration.ZERO) > 0
                            && maxWait.compareTo(Duration.ofNanos(System.nanoTime() - start)) <= 0;
            if (hasTimedOut && !method.skipIfTaken()) {
                throw new LockNotAcquiredException(name(), maxWait, outage);
            }
            throw outage;
        }
        if (acquired.isPresent()) {
            return acquired.get();
        }
        if (!method.skipIfTaken()) {
            throw new LockNotAcquiredException(name(), maxWait);
        }
        LOG.debug("skipped a call, because the lock \"{}\" is held by another owner", name());
        return null;
    }

    /** An outage can end the session before the wait is over. The next call opens another. */
    private static <T> Optional<T> acrossSessions(
            Function<Duration, Optional<T>> timed, Duration maxWait, long startNanos) {
        Duration left = maxWait;
        while (true) {
            try {
                return timed.apply(left);
            } catch (SessionExpiredException expired) {
                left = maxWait.minusNanos(System.nanoTime() - startNanos);
                if (left.compareTo(Duration.ZERO) <= 0) {
                    throw expired;
                }
            }
        }
    }

    private String name() {
        return String.join(",", names);
    }
}
