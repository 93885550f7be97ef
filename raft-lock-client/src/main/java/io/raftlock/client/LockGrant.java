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

    /** Returns the name of the lock; of a set of locks, all names with commas between them. */
    String lockName();

    /** Returns the names of all locks of a set, in order, or else the only name. */
    default List<String> lockNames() {
        return List.of(lockName());
    }

    /**
     * Returns the fencing token of this hold. It never changes, and can still be read when the hold
     * has ended.
     */
    FencingToken token();

    /**
     * Returns whether the lock is still held, by the clock of this process and without sending a
     * message. False once the hold is lost or its release has been requested, and from then on for
     * good.
     */
    boolean isHeld();

    /**
     * Returns how long the hold lasts for certain if no node answers from now on, or zero if it has
     * ended. Each confirmation of the session extends the time, but never beyond the end of {@link
     * AcquireOptions#maxHold}.
     */
    Duration remaining();

    /**
     * Sets another end for the hold: the given time from now, whatever its end was before. A hold
     * without {@link AcquireOptions#maxHold} has an end from then on. Waits until the cluster
     * confirms it or the session's lease is over, whichever is first. Until then, the hold ends at
     * the earlier of both ends. Not interruptible; the interrupt flag stays set.
     *
     * @param time counted from when the cluster handles the request; rounded up to whole
     *     milliseconds; at most ten years
     * @throws IllegalArgumentException if the time is zero, negative, or more than ten years
     * @throws LockLostException if the hold was lost before the cluster confirmed the new end
     * @throws IllegalMonitorStateException if the grant was released
     * @throws LockRefusedException with {@link RefusalCode#INCOMPATIBLE} if a node of the cluster
     *     is too old; the hold is unchanged
     */
    default void extend(Duration time) {
        throw new UnsupportedOperationException("extend");
    }

    /**
     * Returns a stage that completes when the hold is lost, and never completes if it is released
     * first. After a release that did not wait ({@link AcquireOptions#asyncRelease}), it still
     * completes if the hold was lost before that took effect. Dependents run on the client's
     * callback executor.
     */
    CompletionStage<LossReason> lost();

    /**
     * Returns a stage that completes when an operator frees the lock and leaves this holder time to
     * finish. From then on {@link #remaining} is at most that time, after which the hold is lost
     * with {@link LossReason#FORCED}. Its value is the operator's reason, or empty if none has
     * arrived. Dependents run on the client's callback executor.
     */
    default CompletionStage<String> releaseRequested() {
        return new CompletableFuture<String>().minimalCompletionStage();
    }

    /**
     * Ends this grant, but leaves the lock taken: another program, or this one after a restart, can
     * take it up with {@link RaftLockClient#takeUp}. Not interruptible; the interrupt flag stays
     * set.
     *
     * @param longest after which the lock becomes free if nobody takes it up; rounded up to whole
     *     milliseconds; at most ten years
     * @return what is needed to take the lock up
     * @throws LockLostException if the hold was lost before, or may have been: whether the lock
     *     stays taken is not known then
     * @throws IllegalArgumentException if the time is out of bounds, or the lock is a set of locks
     *     or can have several holders
     * @throws IllegalMonitorStateException if the grant was released before
     */
    default DetachedHold detach(Duration longest) {
        throw new UnsupportedOperationException("detach");
    }

    /**
     * Releases the lock, and waits until the cluster confirms it or the session's lease is over,
     * whichever is first. Not interruptible; the interrupt flag stays set. A second call returns at
     * once and does nothing. A lock that stays with the client ({@link AcquireOptions#cacheFor})
     * needs no confirmation. With {@link AcquireOptions#asyncRelease} the call does not wait, and
     * throws only for a loss that the client knows of already; {@link #releaseAsync} in its place
     * tells the outcome.
     *
     * @throws LockLostException if the hold was lost before the release took effect
     * @throws OutcomeUnknownException if the client is closed meanwhile and the cluster is not
     *     reached
     */
    void release();

    /**
     * Releases the lock. Cancelling the future does not undo the release. A second call releases
     * nothing and returns a future of the first release, or a completed one if that was by {@link
     * #release}.
     *
     * @return completes when the cluster confirms that the lock is free; fails as {@link #release}
     *     does
     */
    CompletableFuture<Void> releaseAsync();

    /**
     * Releases the lock as {@link #release} does, but logs a warning instead of throwing if it was
     * lost before. Where that matters, check {@link #isHeld} or {@link #lost}, or call {@link
     * #release} first.
     */
    @Override
    void close();
}
