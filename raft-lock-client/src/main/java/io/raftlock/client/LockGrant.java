package io.raftlock.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One hold of a lock, owned by whoever has this object: any thread may use and release it. Not
 * reentrant: two grants of one lock exclude each other, even within one thread. All methods are
 * safe for use by several threads.
 *
 * <pre>{@code
 * try (LockGrant grant = client.lock("orders/42").acquire()) {
 *     store(grant.token());
 * }
 * }</pre>
 *
 * <p>A grant that is garbage collected does not free the lock: it stays held, and the client logs a
 * warning.
 */
public interface LockGrant extends AutoCloseable {

    /** Returns the name of the lock. For a lock set, returns all names separated by commas. */
    String lockName();

    /**
     * Returns the names of all locks in a lock set, in sorted order, or the single name of any
     * other lock.
     */
    default List<String> lockNames() {
        return List.of(lockName());
    }

    /**
     * Returns the fencing token of this hold. It never changes, and can still be read when the hold
     * has ended.
     */
    FencingToken token();

    /**
     * Returns whether the lock is still held, according to the local clock and without contacting
     * the cluster. Once the hold is lost or its release has been requested, the result is
     * permanently false.
     */
    boolean isHeld();

    /**
     * Returns how long the hold is guaranteed to last if no node responds from now on, or zero if
     * it has ended. Each keep-alive that the cluster acknowledges extends the time, but never
     * beyond the end of {@link AcquireOptions#maxHold}.
     */
    Duration remaining();

    /**
     * Sets the hold to expire after the given time from now, replacing any existing deadline. A
     * hold without {@link AcquireOptions#maxHold} gets a deadline this way. Waits until the cluster
     * confirms the new deadline or the session's lease expires, whichever comes first. Until the
     * cluster confirms, the earlier of the old and new deadlines applies. Not interruptible; the
     * interrupt flag stays set.
     *
     * @param time counted from when the cluster handles the request; rounded up to whole
     *     milliseconds; at most ten years
     * @throws IllegalArgumentException if the time is zero, negative, or more than ten years
     * @throws LockLostException if the hold was lost before the cluster confirmed the new deadline
     * @throws IllegalMonitorStateException if the grant was released
     */
    void extend(Duration time);

    /**
     * Returns a stage that completes when the hold is lost, and never completes if it is released
     * first. After a release that did not wait ({@link AcquireOptions#asyncRelease}), the stage
     * still completes if the hold was lost before the release took effect. Dependent stages run on
     * the client's callback executor.
     */
    CompletionStage<LossReason> lost();

    /**
     * Returns a stage that completes when an operator requests the release of this lock. Such a
     * request is a forced release with a revocation grace period, which gives this holder time to
     * finish. From then on {@link #remaining} is at most the length of that period, after which the
     * hold is lost with {@link LossReason#FORCED}. The stage's value is the operator's reason, or
     * an empty string if the client has received no reason. Dependent stages run on the client's
     * callback executor.
     */
    default CompletionStage<String> releaseRequested() {
        return new CompletableFuture<String>().minimalCompletionStage();
    }

    /**
     * Ends this grant, but leaves the lock reserved: another application, or this one after a
     * restart, can claim it ("take it up") with {@link RaftLockClient#takeUp}. Not interruptible;
     * the interrupt flag stays set.
     *
     * @param maxDuration the time after which the lock becomes free if nobody takes it up; rounded
     *     up to whole milliseconds; at most ten years
     * @return the handle needed to take the lock up
     * @throws LockLostException if the hold was already lost, or may have been; in that case it is
     *     unknown whether the lock stays reserved
     * @throws IllegalArgumentException if the time is out of bounds, or the lock is a set of locks
     *     or can have several holders
     * @throws IllegalMonitorStateException if the grant was already released
     */
    DetachedHold detach(Duration maxDuration);

    /**
     * Releases the lock, and waits until the cluster confirms it or the session's lease expires,
     * whichever comes first. Not interruptible; the interrupt flag stays set. A second call returns
     * at once and does nothing. A cached lock ({@link AcquireOptions#cacheFor}) needs no
     * confirmation. With {@link AcquireOptions#asyncRelease} the call does not wait, and throws
     * only for a loss that the client already knows of; use {@link #releaseAsync} instead to learn
     * the outcome.
     *
     * @throws LockLostException if the hold was lost before the release took effect
     * @throws OutcomeUnknownException if the client is closed during the call and the cluster
     *     cannot be reached
     */
    void release();

    /**
     * Releases the lock asynchronously. Cancelling the future does not undo the release. A second
     * call releases nothing and returns a future of the first release, or a completed one if the
     * first release was through {@link #release}.
     *
     * @return completes when the cluster confirms that the lock is free; fails as {@link #release}
     *     does
     */
    CompletableFuture<Void> releaseAsync();

    /**
     * Releases the lock as {@link #release} does, but does not throw if the hold lasted until this
     * call and the cluster merely fails to confirm the release. Does nothing if the grant was
     * already released, closed or detached.
     *
     * @throws LockLostException if the hold had already ended, so that the work under it was not
     *     protected to its end
     */
    @Override
    void close();
}
