package io.raftlock.client;

import io.raftlock.client.internal.base.ThreadBound;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * A number of permits that all clients of the cluster share. Permits are held by grants, not by
 * threads: each grant holds one or more until it is released or lost. A caller that waits for more
 * permits while it holds some may wait forever.
 *
 * <pre>{@code
 * DistributedSemaphore printers = client.semaphore("printers", 3);
 * printers.run(() -> print());
 * try (LockGrant two = printers.acquire(2)) {
 *     printBothSides();
 * }
 * }</pre>
 *
 * <p>The semaphore is fair: a caller that waits for many permits is not overtaken by others that
 * need fewer. Several grants may have equal tokens. All methods are safe for use by several
 * threads, and behave as those of {@link DistributedLock} with the same names.
 */
public interface DistributedSemaphore {

    /** Returns the name of the semaphore. */
    String name();

    /**
     * Returns the number of permits that was passed to {@link RaftLockClient#semaphore}, regardless
     * of any resize.
     */
    int permits();

    /**
     * Asks the cluster for the number of permits in force, which a resize may have changed. Fails
     * as {@link RaftLockClient#details} does.
     *
     * @throws LockRefusedException with {@link RefusalCode#WRONG_KIND} if the name is in use as
     *     another kind of lock
     */
    int permitsInForce();

    /**
     * Asks the cluster how many permits are currently free. Use this only for monitoring: the
     * number may have changed by the time it is returned, and queued callers receive free permits
     * first. If there are more holders than {@link RaftLockClient#details} lists, each unlisted
     * holder is assumed to have one permit. Fails as {@link #permitsInForce} does.
     */
    int availablePermits();

    /**
     * Sets the number of permits for all clients, at once and until {@link #resetPermits}. From
     * then on, this number overrides the one that clients declare, even after the semaphore has
     * been unused for a while. If the number is lowered, existing holds remain until they are
     * released, and calls that wait for more than the new number fail with {@link
     * IllegalArgumentException}. Not interruptible; the interrupt flag stays set.
     *
     * @param newPermits from 1 to 1,000,000
     * @throws IllegalArgumentException if the number is out of bounds
     * @throws ClusterUnavailableException if the cluster could not be reached: nothing has changed
     * @throws OutcomeUnknownException if there is no response within the request timeout
     * @throws LockRefusedException if the name is in use as another kind of lock
     */
    void resize(int newPermits);

    /**
     * Sets the number of permits as {@link #resize(int)} does, for a limited time. When the
     * lifetime ends, the cluster undoes the resize. A later resize with a lifetime sets a new
     * deadline; one without a lifetime leaves the deadline unchanged.
     *
     * @param newPermits from 1 to 1,000,000
     * @param lifetime counted from now; positive and at most ten years
     */
    void resize(int newPermits, Duration lifetime);

    /**
     * Undoes all resizes: the number that clients declare applies again, and the cluster stores
     * nothing for the semaphore while it is unused. Fails as {@link #resize(int)} does.
     *
     * @return false if the semaphore was not resized
     */
    boolean resetPermits();

    /**
     * Runs a task while holding one permit: calls {@link #acquire()}, then the task, then {@link
     * LockGrant#release}. Unlike a lock, a permit is not reentrant, so a nested call takes another
     * one. An interrupt ends the wait for the permit. An operator who takes the permit interrupts
     * the task, as for {@link DistributedLock#run(Runnable)}.
     *
     * <p>An exception from the task is rethrown unchanged. If the release fails too, its exception
     * is added as a suppressed exception.
     *
     * @param body the task
     * @throws LockLostException if the permit was lost before the task had ended
     * @throws java.util.concurrent.CancellationException if the thread was interrupted before it
     *     acquired the permit; the interrupt flag stays set
     */
    @SuppressWarnings("try") // the resource is used only for its close()
    default void run(Runnable body) {
        Objects.requireNonNull(body, "body");
        try (Unlocking unlocking = useOnThisThread(acquire())) {
            body.run();
        }
    }

    /**
     * Calls a task while holding one permit, as {@link #run(Runnable)} does, and returns its
     * result.
     *
     * @param body the task
     * @throws Exception if the task throws it
     */
    @SuppressWarnings("try") // the resource is used only for its close()
    default <T extends @Nullable Object> T call(Callable<T> body) throws Exception {
        Objects.requireNonNull(body, "body");
        try (Unlocking unlocking = useOnThisThread(acquire())) {
            return body.call();
        }
    }

    /**
     * Runs a task as {@link #run(Runnable)} does, but waits for the permit no longer than the given
     * time. The timeout does not apply to the task itself.
     *
     * @param maxWait how long to wait, as for {@link #tryAcquire(Duration)}
     * @param body the task
     * @throws TimeoutException if no permit was available in that time; the task has not run
     * @throws ClusterUnavailableException if the cluster did not respond in that time; the task has
     *     not run
     */
    @SuppressWarnings("try") // the resource is used only for its close()
    default void run(Duration maxWait, Runnable body) throws TimeoutException {
        Objects.requireNonNull(body, "body");
        try (Unlocking unlocking = useOnThisThread(acquireWithin(maxWait))) {
            body.run();
        }
    }

    /**
     * Calls a task as {@link #run(Duration, Runnable)} does, and returns its result.
     *
     * @param maxWait how long to wait for the permit
     * @param body the task
     * @throws TimeoutException if no permit was available in that time; the task has not run
     * @throws Exception if the task throws it
     */
    @SuppressWarnings("try") // the resource is used only for its close()
    default <T extends @Nullable Object> T call(Duration maxWait, Callable<T> body)
            throws Exception {
        Objects.requireNonNull(body, "body");
        try (Unlocking unlocking = useOnThisThread(acquireWithin(maxWait))) {
            return body.call();
        }
    }

    private static Unlocking useOnThisThread(LockGrant grant) {
        ThreadBound.bindToThisThread(grant);
        InterruptibleWork work = InterruptibleWork.under(grant);
        return () -> {
            work.close();
            grant.release();
        };
    }

    private LockGrant acquireWithin(Duration timeout) throws TimeoutException {
        return tryAcquire(1, timeout, AcquireOptions.defaults().failIfUnavailable())
                .orElseThrow(() -> Timeouts.ofSemaphore(name(), timeout));
    }

    /** Waits for one permit, as {@link #acquire(int, AcquireOptions)} does. */
    default LockGrant acquire() {
        return acquire(1);
    }

    /** Waits for the given number of permits, as {@link #acquire(int, AcquireOptions)} does. */
    default LockGrant acquire(int permits) {
        return acquire(permits, AcquireOptions.defaults());
    }

    /**
     * Waits for permits as {@link DistributedLock#acquire(AcquireOptions)} does for a lock.
     *
     * @param permits at least one, and at most the number in force, which a resize may have changed
     * @param options the options for this acquire
     * @return the grant, whose release returns the permits
     * @throws IllegalArgumentException if the semaphore has fewer permits, or is resized to fewer
     *     during the wait. The cluster makes this check, so asynchronous calls report the exception
     *     through their future
     * @throws LockRefusedException with {@link RefusalCode#WRONG_KIND} if the name is in use with
     *     another number of permits, or as another kind of lock
     */
    LockGrant acquire(int permits, AcquireOptions options);

    /** Waits for one permit, as {@link #tryAcquire(int, Duration, AcquireOptions)} does. */
    default Optional<LockGrant> tryAcquire(Duration maxWait) {
        return tryAcquire(1, maxWait);
    }

    /**
     * Waits for the given number of permits, as {@link #tryAcquire(int, Duration, AcquireOptions)}
     * does.
     */
    default Optional<LockGrant> tryAcquire(int permits, Duration maxWait) {
        return tryAcquire(permits, maxWait, AcquireOptions.defaults());
    }

    /**
     * Waits for permits as {@link DistributedLock#tryAcquire(Duration, AcquireOptions)} does for a
     * lock.
     *
     * @param permits as for {@link #acquire(int, AcquireOptions)}
     * @param maxWait how long to wait
     * @param options the options for this acquire
     * @return the grant, or empty if there were not enough permits in that time
     */
    Optional<LockGrant> tryAcquire(int permits, Duration maxWait, AcquireOptions options);

    /** Acquires one permit asynchronously, as {@link #acquireAsync(int, AcquireOptions)} does. */
    default CompletableFuture<LockGrant> acquireAsync() {
        return acquireAsync(1, AcquireOptions.defaults());
    }

    /**
     * Acquires permits asynchronously as {@link DistributedLock#acquireAsync(AcquireOptions)} does
     * for a lock.
     *
     * @param permits as for {@link #acquire(int, AcquireOptions)}
     * @param options the options for this acquire
     */
    CompletableFuture<LockGrant> acquireAsync(int permits, AcquireOptions options);

    /**
     * Acquires permits asynchronously as {@link DistributedLock#tryAcquireAsync(Duration,
     * AcquireOptions)} does for a lock.
     *
     * @param permits as for {@link #acquire(int, AcquireOptions)}
     * @param maxWait how long to wait
     * @param options the options for this acquire
     */
    CompletableFuture<Optional<LockGrant>> tryAcquireAsync(
            int permits, Duration maxWait, AcquireOptions options);
}
