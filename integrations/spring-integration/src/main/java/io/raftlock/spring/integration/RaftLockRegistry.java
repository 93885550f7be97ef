package io.raftlock.spring.integration;

import io.raftlock.client.RaftLockClient;

import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

/**
 * A lock registry whose locks are shared by all applications that use the same raft-lock cluster:
 *
 * <pre>{@code
 * @Bean
 * RaftLockRegistry lockRegistry(RaftLockClient client) {
 *     return new RaftLockRegistry(client, "billing/");
 * }
 * }</pre>
 *
 * <p>The locks are those of {@link RaftLockClient#lock}: owned by the thread, reentrant, fair, and
 * held until they are released or the client's session is lost. The client keeps its session alive
 * by itself, so a lock without a time to live need not be renewed. The loss of a lock is reported
 * to its thread by a {@link io.raftlock.client.LockLostException}. During an outage, {@code
 * tryLock} throws {@link org.springframework.dao.CannotAcquireLockException}.
 */
public final class RaftLockRegistry
        implements ExpirableLockRegistry<DistributedLock>, RenewableLockRegistry<DistributedLock> {
    /** The longest end that a hold can have. In effect, it lasts as long as its session. */
    private static final Duration NO_END = Duration.ofDays(3_650);

    private final LocksInUse<DistributedLock> inUse = new LocksInUse<>();
    private final SpringExceptions exceptions = new SpringExceptions();
    private final RaftLockClient client;
    private final String prefix;

    /** Creates a registry in which the key of a lock is its name in the cluster. */
    public RaftLockRegistry(RaftLockClient client) {
        this(client, "");
    }

    /**
     * Creates a registry whose locks are separate from those of other registries.
     *
     * @param client the client, which the registry does not close
     * @param prefix prepended to each key to form the lock name; should end with a separator, as in
     *     {@code "billing/"}
     */
    public RaftLockRegistry(RaftLockClient client, String prefix) {
        this.client = Objects.requireNonNull(client, "client");
        this.prefix = Objects.requireNonNull(prefix, "prefix");
    }

    /**
     * Sets whether locks report every failure as those of Spring's own registries do, and not only
     * an outage. After a loss, {@code unlock} then throws {@link
     * java.util.ConcurrentModificationException} and {@code renewLock} {@link
     * IllegalStateException}. An acquire that fails, or times out even during a failover, throws
     * {@link org.springframework.dao.CannotAcquireLockException}. The client's exception is the
     * cause. Default: false.
     */
    public void setTranslateExceptions(boolean translate) {
        exceptions.setEnabled(translate);
    }

    /**
     * Returns the lock with the given key: the same instance for as long as it is in use. Does not
     * contact the cluster.
     *
     * @param lockKey a string; with the prefix, at most 512 bytes of UTF-8 without control
     *     characters
     * @throws IllegalArgumentException if the key is not a string
     * @throws io.raftlock.client.LockRefusedException if a lock cannot have that name
     */
    @Override
    public DistributedLock obtain(Object lockKey) {
        return inUse.intern(new RegistryLock(lock(lockKey), exceptions));
    }

    private io.raftlock.client.DistributedLock lock(Object lockKey) {
        if (lockKey instanceof String key) {
            return client.lock(prefix + key);
        }
        throw new IllegalArgumentException(
                "the key of a lock must be a String, but was %s"
                        .formatted(lockKey == null ? "null" : "of " + lockKey.getClass()));
    }

    /**
     * Removes the time to live of a lock, as if it had been acquired by {@link
     * DistributedLock#lock()}.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws io.raftlock.client.LockLostException if it held the lock and lost it
     */
    @Override
    public void renewLock(Object lockKey) {
        renewLock(lockKey, NO_END);
    }

    /**
     * Sets the time to live of a lock, counted from now, replacing any earlier one.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws io.raftlock.client.LockLostException if it held the lock and lost it
     */
    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        exceptions.renew(() -> lock(lockKey).extend(ttl));
    }

    /**
     * Calls a task under the lock. If the task and the unlock both fail, the exception of the
     * unlock is thrown, with that of the task as a suppressed exception.
     */
    @Override
    public <T, E extends Throwable> T executeLocked(Object lockKey, CheckedCallable<T, E> task)
            throws E, InterruptedException {
        TaskFailure failure = new TaskFailure();
        try {
            return ExpirableLockRegistry.super.executeLocked(lockKey, failure.watch(task));
        } catch (RuntimeException thrown) {
            throw failure.addTo(thrown);
        }
    }

    /** As {@link #executeLocked(Object, CheckedCallable)}, with a limit on the wait. */
    @Override
    public <T, E extends Throwable> T executeLocked(
            Object lockKey, Duration longest, CheckedCallable<T, E> task)
            throws E, InterruptedException, TimeoutException {
        TaskFailure failure = new TaskFailure();
        try {
            return ExpirableLockRegistry.super.executeLocked(lockKey, longest, failure.watch(task));
        } catch (RuntimeException thrown) {
            throw failure.addTo(thrown);
        }
    }

    /** As {@link #executeLocked(Object, CheckedCallable)}, for a task without a result. */
    @Override
    public <E extends Throwable> void executeLocked(Object lockKey, CheckedRunnable<E> task)
            throws E, InterruptedException {
        boolean _ = executeLocked(lockKey, asCallable(task));
    }

    /** As {@link #executeLocked(Object, CheckedRunnable)}, with a limit on the wait. */
    @Override
    public <E extends Throwable> void executeLocked(
            Object lockKey, Duration longest, CheckedRunnable<E> task)
            throws E, InterruptedException, TimeoutException {
        boolean _ = executeLocked(lockKey, longest, asCallable(task));
    }

    private static <E extends Throwable> CheckedCallable<Boolean, E> asCallable(
            CheckedRunnable<E> task) {
        return () -> {
            task.run();
            return true;
        };
    }

    /** Does nothing, because unused locks occupy no memory. */
    @Override
    public void expireUnusedOlderThan(long age) {}
}
