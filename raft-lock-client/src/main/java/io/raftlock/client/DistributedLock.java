package io.raftlock.client;

import io.raftlock.client.internal.base.Durations;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A lock that is held by at most one owner in the whole cluster at a time. Only the read lock of a
 * {@link DistributedReadWriteLock} can have several owners at once.
 *
 * <pre>{@code
 * DistributedLock lock = client.lock("orders/42");
 * lock.lock();
 * try {
 *     store(lock.fencingToken());
 * } finally {
 *     lock.unlock();
 * }
 * }</pre>
 *
 * <p>It can be held in two ways, each with its own kind of owner:
 *
 * <ul>
 *   <li>As a {@link Lock}: owned by the thread and reentrant. All objects that one client returns
 *       for one name share the thread's hold. Virtual threads are owners as well.
 *   <li>By a {@link LockGrant}: owned by whoever has that object, not reentrant.
 * </ul>
 *
 * <p>A hold lasts until it is released, its session is lost, or its {@link AcquireOptions#maxHold}
 * has elapsed. As soon as it is lost according to the local clock, {@link #isHeldByCurrentThread}
 * is false and {@link #holdCount} is 0.
 *
 * <p>Each loss is reported to the thread once, either by the result of {@code
 * isHeldByCurrentThread} or {@code holdCount}, or by a {@link LockLostException} from {@link
 * #unlock} or from a method of {@link Lock} that acquires the lock. A nested {@code lock()}
 * therefore cannot hide the loss from the enclosing code by silently reacquiring the lock. Once the
 * loss has been reported, the thread may acquire the lock again, in a new session. {@link #unlock}
 * then applies to the new hold first. Further {@code unlock} calls apply to the lost hold, and
 * throw {@link LockLostException}. Grants are independent of the thread: the loss of the thread's
 * hold neither affects existing grants nor prevents new ones.
 *
 * <p>A thread that ends without {@link #unlock} does not free the lock, because the work done under
 * it may be incomplete. The lock stays held until the client is closed, and the client logs a
 * warning.
 *
 * <p>The lock is fair: first come, first served across the whole cluster. All methods are safe for
 * use by several threads. Methods that wait keep trying to reach the cluster while no node
 * responds, except where stated.
 *
 * <p>Methods that acquire the lock throw {@link IllegalStateException} if the client is closed
 * before or while they run; futures fail with it. Closing the client ends the holds that outlast
 * its wait: {@link #unlock} and {@link #fencingToken} throw {@link LockLostException}, and {@link
 * #isHeldByCurrentThread} is false.
 */
public interface DistributedLock extends Lock {

    /** Returns the name of the lock. For a lock set, returns all names separated by commas. */
    String name();

    /**
     * Returns the names of all locks in a lock set, in sorted order, or the single name of any
     * other lock.
     */
    default List<String> names() {
        return List.of(name());
    }

    /**
     * Acquires the lock for this thread, waiting as long as necessary. Not interruptible: an
     * interrupt does not end the wait, and the interrupt flag is set on return.
     *
     * @throws LockLostException if this thread has lost the lock and the loss has not been reported
     *     yet
     * @throws SessionExpiredException if the session was lost while waiting
     * @throws LockRefusedException if the cluster refused the request
     */
    @Override
    void lock();

    /**
     * Waits for the lock as {@link #lock} does, until interrupted. An interrupted call holds
     * nothing and leaves the queue; any request that reached the cluster is undone in the
     * background.
     *
     * @throws InterruptedException if the thread was interrupted before it acquired the lock
     * @throws LockLostException if this thread has lost the lock and the loss has not been reported
     *     yet
     * @throws SessionExpiredException if the session was lost while waiting
     * @throws LockRefusedException if the cluster refused the request
     */
    @Override
    void lockInterruptibly() throws InterruptedException;

    /**
     * Acquires the lock for this thread if nobody holds it or is waiting for it. Waits for the
     * cluster's response. Not interruptible.
     *
     * @return whether this thread acquired the lock
     * @throws LockLostException if this thread has lost the lock and the loss has not been reported
     *     yet
     * @throws ClusterUnavailableException if no response arrived within the client's request
     *     timeout
     * @throws SessionExpiredException if the session was lost before the response arrived
     * @throws LockRefusedException if the cluster refused for a reason other than the lock being
     *     held
     */
    @Override
    boolean tryLock();

    /**
     * Waits for the lock as {@link #lockInterruptibly} does, but stays in the queue no longer than
     * the given time, measured by the local monotonic clock. After that, the client leaves the
     * queue in the background, and releases the lock if it is granted too late. A time of zero or
     * less means a single attempt without waiting in the queue, like {@link #tryLock()}.
     *
     * <p>A free lock is acquired even if the timeout is very short: while a leader is connected,
     * the call waits for the leader's first response. The call may therefore overrun the given time
     * by 50 ms or by the usual response time, whichever is longer, but by at most a second. Without
     * a leader, the call returns on time. If the time is too short for any response, the call does
     * not wait in the queue.
     *
     * @return whether this thread acquired the lock; also false if the time ran out during a
     *     failover
     * @throws InterruptedException if the thread was interrupted before it acquired the lock
     * @throws LockLostException if this thread has lost the lock and the loss has not been reported
     *     yet
     * @throws ClusterUnavailableException if the time ran out in an outage: no leader has served
     *     the client for its request timeout, or ever, or the cluster is in a restore grace period
     * @throws SessionExpiredException if the session was lost while waiting
     * @throws LockRefusedException if the cluster refused the request
     */
    @Override
    boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

    /**
     * Waits for the lock as {@link #tryLock(long, TimeUnit)} does.
     *
     * @param maxWait how long to wait
     * @return whether this thread acquired the lock
     * @throws InterruptedException if the thread was interrupted before it acquired the lock
     */
    default boolean tryLock(Duration maxWait) throws InterruptedException {
        Objects.requireNonNull(maxWait, "maxWait");
        return tryLock(Durations.nanos(maxWait), TimeUnit.NANOSECONDS);
    }

    /**
     * Acquires the lock for this thread as {@link #lock()} does. The options have no effect if this
     * thread already holds the lock.
     *
     * <p>This method is not named {@code lock} because an overload would make {@code
     * executor.submit(lock::lock)} ambiguous.
     *
     * @param options the options for this acquire
     * @throws LockLostException also if {@link AcquireOptions#maxHold} elapsed before the grant
     *     arrived
     */
    void lockWith(AcquireOptions options);

    /**
     * Acquires the lock for this thread as {@link #tryLock(long, TimeUnit)} does. The options have
     * no effect if this thread already holds the lock.
     *
     * @param maxWait how long to wait
     * @param options the options for this acquire
     * @return whether this thread acquired the lock
     * @throws InterruptedException if the thread was interrupted before it acquired the lock
     */
    boolean tryLock(Duration maxWait, AcquireOptions options) throws InterruptedException;

    /**
     * Runs a task while this thread holds the lock: calls {@link #lock()}, then the task, then
     * {@link #unlock}. The task may use the methods of this lock, such as {@link #fencingToken}.
     *
     * <p>An exception from the task is rethrown unchanged. If the unlock fails too, its exception
     * is added as a suppressed exception.
     *
     * <p>If an operator takes the lock, the task is interrupted, and the lock passes on when the
     * task has ended, or else at the deadline of the operator's command. That interrupt is cleared
     * before the call returns. Other losses do not interrupt the task.
     *
     * @param body the task
     * @throws LockLostException if the lock was lost before the task had ended
     */
    @SuppressWarnings("try") // the resources are used only for their close()
    default void run(Runnable body) {
        Objects.requireNonNull(body, "body");
        lock();
        try (Unlocking unlocking = this::unlock;
                InterruptibleWork work = InterruptibleWork.under(this)) {
            body.run();
        }
    }

    /**
     * Calls a task while this thread holds the lock, as {@link #run(Runnable)} does, and returns
     * its result.
     *
     * @param body the task
     * @throws LockLostException if the lock was lost before the task had ended
     * @throws Exception if the task throws it
     */
    @SuppressWarnings("try") // the resources are used only for their close()
    default <T extends @Nullable Object> T call(Callable<T> body) throws Exception {
        Objects.requireNonNull(body, "body");
        lock();
        try (Unlocking unlocking = this::unlock;
                InterruptibleWork work = InterruptibleWork.under(this)) {
            return body.call();
        }
    }

    /**
     * Runs a task as {@link #run(Runnable)} does, but waits for the lock no longer than the given
     * time. The timeout does not apply to the task itself.
     *
     * @param maxWait how long to wait, as for {@link #tryLock(Duration)}
     * @param body the task
     * @throws TimeoutException if the lock was still held by another owner after that time; the
     *     task has not run
     * @throws ClusterUnavailableException if the cluster did not respond in that time; the task has
     *     not run
     * @throws InterruptedException if the thread was interrupted before it acquired the lock
     * @throws LockLostException if the lock was lost before the task had ended
     */
    @SuppressWarnings("try") // the resources are used only for their close()
    default void run(Duration maxWait, Runnable body)
            throws InterruptedException, TimeoutException {
        Objects.requireNonNull(body, "body");
        lockWithin(maxWait);
        try (Unlocking unlocking = this::unlock;
                InterruptibleWork work = InterruptibleWork.under(this)) {
            body.run();
        }
    }

    /**
     * Calls a task as {@link #run(Duration, Runnable)} does, and returns its result.
     *
     * @param maxWait how long to wait for the lock
     * @param body the task
     * @throws TimeoutException if the lock was still held by another owner after that time; the
     *     task has not run
     * @throws Exception if the task throws it
     */
    @SuppressWarnings("try") // the resources are used only for their close()
    default <T extends @Nullable Object> T call(Duration maxWait, Callable<T> body)
            throws Exception {
        Objects.requireNonNull(body, "body");
        lockWithin(maxWait);
        try (Unlocking unlocking = this::unlock;
                InterruptibleWork work = InterruptibleWork.under(this)) {
            return body.call();
        }
    }

    private void lockWithin(Duration timeout) throws InterruptedException, TimeoutException {
        if (!tryLock(timeout, AcquireOptions.defaults().failIfUnavailable())) {
            throw Timeouts.ofLock(name(), timeout);
        }
    }

    /**
     * Runs an asynchronous task under the lock: calls {@link #acquireAsync()}, then the task, and
     * releases the lock when the stage returned by the task has completed. A grant holds the lock,
     * not a thread, so the task may continue on any thread.
     *
     * <p>If the task fails, the future fails with the same exception. If the lock was lost before
     * the task had completed, the future fails with {@link LockLostException}, or that exception is
     * added as a suppressed exception to the task's own.
     *
     * <p>Cancelling the future, or completing it in any other way, ends the wait for the lock, and
     * the task never runs. A task that is running is not cancelled: it holds the lock until its
     * stage completes.
     *
     * <p>If the client has an observation registry, the task runs and the future completes in the
     * scope of the caller's current observation.
     *
     * @param body the task, which runs on the same thread as would a dependent stage of {@link
     *     #acquireAsync()}
     * @return completes with the result of the task after the lock is released; fails as {@link
     *     #acquire()} does if the lock was not acquired
     */
    default <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Supplier<? extends CompletionStage<T>> body) {
        Objects.requireNonNull(body, "body");
        return runAsync(grant -> body.get());
    }

    /**
     * Runs an asynchronous task under the lock as {@link #runAsync(Supplier)} does, and passes it
     * the grant, for its {@link LockGrant#token}.
     *
     * @param body the task; it need not release the grant
     */
    default <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return new AsyncTask<T>(body).runAfter(acquireAsync());
    }

    /** Runs a task as {@link #runAsync(Function)} does, with options for the acquire. */
    default <T extends @Nullable Object> CompletableFuture<T> runAsync(
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return new AsyncTask<T>(body).runAfter(acquireAsync(options));
    }

    /** As {@link #runAsync(Duration, Function)}, for a task that does not need the grant. */
    default <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Duration maxWait, Supplier<? extends CompletionStage<T>> body) {
        Objects.requireNonNull(body, "body");
        return runAsync(maxWait, grant -> body.get());
    }

    /** As {@link #runAsync(Duration, AcquireOptions, Function)}, with the default options. */
    default <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Duration maxWait, Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return runAsync(maxWait, AcquireOptions.defaults(), body);
    }

    /**
     * Runs a task as {@link #runAsync(Function)} does, but waits for the lock no longer than the
     * given time. The timeout does not apply to the task itself.
     *
     * @param maxWait how long to wait, as for {@link #tryAcquireAsync(Duration)}
     * @param options the options for the acquire
     * @param body the task
     * @return fails with {@link TimeoutException} if the lock was still held by another owner after
     *     that time, or with {@link ClusterUnavailableException} if the cluster did not respond; in
     *     both cases the task has not run
     */
    default <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Duration maxWait,
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return new AsyncTask<T>(body).runWithin(this, maxWait, options);
    }

    /**
     * Releases one of this thread's holds. Releasing the last one frees the lock: the call waits
     * until the cluster confirms it or the session's lease expires, whichever comes first. Not
     * interruptible; the interrupt flag stays set. With {@link AcquireOptions#asyncRelease} it does
     * not wait, and throws only for a loss that the client already knows of.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LockLostException if this thread held the lock and lost it, or if the lease ended
     *     before the cluster responded
     * @throws OutcomeUnknownException if the client is closed during the call and the cluster
     *     cannot be reached
     */
    @Override
    void unlock();

    /**
     * Returns the token of this thread's hold.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LockLostException if this thread held the lock and lost it
     */
    FencingToken fencingToken();

    /**
     * Returns a stage that completes when this thread's hold is lost, as {@link LockGrant#lost}
     * does.
     *
     * @throws IllegalMonitorStateException if this thread neither holds the lock nor has lost it
     */
    default CompletionStage<LossReason> lost() {
        return new CompletableFuture<LossReason>().minimalCompletionStage();
    }

    /**
     * Returns a stage that completes when an operator requests the release of this thread's hold,
     * as {@link LockGrant#releaseRequested} does.
     *
     * @throws IllegalMonitorStateException if this thread neither holds the lock nor has lost it
     */
    default CompletionStage<String> releaseRequested() {
        return new CompletableFuture<String>().minimalCompletionStage();
    }

    /**
     * Changes when this thread's hold expires, as {@link LockGrant#extend} does. The new deadline
     * applies to the whole hold, however often it was reentered.
     *
     * @param time counted from now
     * @throws IllegalArgumentException if the time is zero, negative, or more than ten years
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LockLostException if this thread held the lock and lost it
     */
    void extend(Duration time);

    /**
     * Returns how long this thread's hold is guaranteed to last if no node responds from now on, as
     * {@link LockGrant#remaining} does; zero if this thread does not hold the lock.
     */
    Duration remaining();

    /**
     * Returns whether this thread holds the lock, according to the local clock. If the thread has
     * lost the lock, returning false counts as reporting the loss.
     */
    boolean isHeldByCurrentThread();

    /**
     * Returns how many {@link #unlock} calls are needed to release the lock, or 0 if this thread
     * does not hold it. If the thread has lost the lock, returning 0 counts as reporting the loss.
     */
    int holdCount();

    /**
     * Acquires the lock, waiting until it is granted or the thread is interrupted. An interrupted
     * call holds nothing.
     *
     * <p>Unlike the methods of {@link Lock}, this does not throw {@link InterruptedException} but
     * {@link java.util.concurrent.CancellationException}, with the interrupt flag set.
     *
     * @return the grant, which the caller must release
     * @throws java.util.concurrent.CancellationException if the thread was interrupted before it
     *     acquired the lock
     * @throws SessionExpiredException if the session was lost while waiting
     * @throws LockRefusedException if the cluster refused the request
     */
    default LockGrant acquire() {
        return acquire(AcquireOptions.defaults());
    }

    /**
     * Waits for the lock as {@link #acquire()} does.
     *
     * @param options the options for this acquire
     * @throws LockLostException if {@link AcquireOptions#maxHold} elapsed before the grant arrived
     */
    LockGrant acquire(AcquireOptions options);

    /**
     * Waits for the lock as {@link #acquire()} does, but stays in the queue no longer than the
     * given time. After that, the client leaves the queue in the background, and releases the lock
     * if it is granted too late. A time of zero or less means a single attempt without waiting in
     * the queue. A free lock is acquired even if the timeout is very short, as with {@link
     * #tryLock(long, TimeUnit)}.
     *
     * @param maxWait how long to wait, by the local monotonic clock
     * @return the grant, or empty if the lock was not available in that time
     * @throws ClusterUnavailableException in an outage, as for {@link #tryLock(long, TimeUnit)}
     * @throws java.util.concurrent.CancellationException if the thread was interrupted before it
     *     acquired the lock
     * @throws SessionExpiredException if the session was lost while waiting
     * @throws LockRefusedException if the cluster refused the request
     */
    default Optional<LockGrant> tryAcquire(Duration maxWait) {
        return tryAcquire(maxWait, AcquireOptions.defaults());
    }

    /**
     * Waits for the lock as {@link #tryAcquire(Duration)} does.
     *
     * @param maxWait how long to wait
     * @param options the options for this acquire
     * @return the grant, or empty if the lock was not available in that time, or if {@link
     *     AcquireOptions#maxHold} elapsed before it arrived
     */
    Optional<LockGrant> tryAcquire(Duration maxWait, AcquireOptions options);

    /**
     * Acquires the lock asynchronously. Cancelling the future, or completing it in any other way,
     * leaves the queue or releases the lock.
     *
     * <p>While the acquire is waiting, cancelling or completing a derived stage has the same
     * effect, because the function that was to use the grant would never run. An example is the
     * timeout in {@code acquireAsync().thenCompose(work).orTimeout(...)}. A {@link
     * CompletableFuture#copy copy} can be cancelled or completed without this effect. Dependent
     * stages run on the client's callback executor or, once the future is complete, on the thread
     * that adds them.
     *
     * <p>Once the lock is granted, the function that receives the grant must release it, even if
     * its stage times out. If all stages end without calling their functions, as while {@code
     * thenComposeAsync(work, busyPool)} waits for a thread, the client releases the lock, and the
     * future counts as cancelled. It cannot watch the stages of other futures, as in {@code
     * other.thenCompose(x -> acquireAsync())}; use {@link #runAsync(Function)} there.
     *
     * @return completes with the grant; fails as {@link #acquire()} does
     */
    default CompletableFuture<LockGrant> acquireAsync() {
        return acquireAsync(AcquireOptions.defaults());
    }

    /**
     * Acquires the lock asynchronously as {@link #acquireAsync()} does.
     *
     * @param options the options for this acquire
     */
    CompletableFuture<LockGrant> acquireAsync(AcquireOptions options);

    /**
     * Acquires the lock asynchronously as {@link #acquireAsync()} does, but stays in the queue no
     * longer than the given time. A free lock is acquired even if the timeout is very short, as
     * with {@link #tryLock(long, TimeUnit)}.
     *
     * @param maxWait how long to wait; zero or less means a single attempt without waiting in the
     *     queue
     * @return completes with the grant, or empty if the lock was not available in that time; fails
     *     as {@link #tryAcquire(Duration)} does
     */
    default CompletableFuture<Optional<LockGrant>> tryAcquireAsync(Duration maxWait) {
        return tryAcquireAsync(maxWait, AcquireOptions.defaults());
    }

    /**
     * Acquires the lock asynchronously as {@link #tryAcquireAsync(Duration)} does.
     *
     * @param maxWait how long to wait
     * @param options the options for this acquire
     */
    CompletableFuture<Optional<LockGrant>> tryAcquireAsync(
            Duration maxWait, AcquireOptions options);

    /**
     * Not supported: a condition would have to be signalled across the whole cluster.
     *
     * @throws UnsupportedOperationException always
     */
    @Override
    default Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock does not support conditions");
    }
}
