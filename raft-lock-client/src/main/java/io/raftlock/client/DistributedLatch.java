package io.raftlock.client;

import java.time.Duration;

/**
 * A distributed counterpart of {@link java.util.concurrent.CountDownLatch}. It opens when its count
 * reaches zero, and stays open for as long as the cluster stores it. Use a new name for each event
 * to be awaited.
 *
 * <pre>{@code
 * client.latch("import/2026-12-21", 3).countDown(); // by each of three applications
 * client.latch("import/2026-12-21", 3).await();     // by all that need the result
 * }</pre>
 *
 * <p>The cluster keeps the count, so it outlives the applications that counted it down. A latch is
 * first stored when it is counted down; reading or awaiting a latch stores nothing. A latch is kept
 * until it is {@linkplain #delete deleted} or its {@linkplain #countDown(int, Duration) lifetime}
 * ends. An open latch may also be evicted to make room once there are 100,000 latches. In each
 * case, the name then refers to a new, closed latch with the full count.
 */
public interface DistributedLatch {

    /** Returns the name. */
    String name();

    /** Counts down by one, as {@link #countDown(int)} does. */
    default int countDown() {
        return countDown(1);
    }

    /**
     * Counts down by the given amount, but not below zero. The count-down is applied exactly once,
     * even if the leader fails during the call. Not interruptible; the interrupt flag stays set.
     *
     * @param amount the amount to subtract; at least 1
     * @return the remaining count
     * @throws ClusterUnavailableException if the cluster could not be reached: nothing was counted
     * @throws OutcomeUnknownException if there is no response within the request timeout
     * @throws LockRefusedException with {@link RefusalCode#WRONG_KIND} if the name is in use as
     *     another kind of lock, or as a latch with another count
     */
    int countDown(int amount);

    /**
     * Counts down as {@link #countDown(int)} does, and sets when the cluster deletes the latch,
     * whether it is open or not. A later count-down with a lifetime replaces that deadline; one
     * without a lifetime leaves it unchanged.
     *
     * @param amount the amount to subtract; at least 1
     * @param lifetime counted from now; positive and at most ten years
     * @return the remaining count
     */
    int countDown(int amount, Duration lifetime);

    /**
     * Deletes the latch and its count. If it is still closed, pending calls of {@link #await()}
     * throw an exception. Fails as {@link #countDown(int)} does.
     *
     * @return false if the cluster had no such latch
     */
    boolean delete();

    /** Returns the remaining count; fails as {@link #countDown(int)} does. */
    int remaining();

    /**
     * Waits until the latch is open.
     *
     * @throws InterruptedException if interrupted while waiting
     * @throws LockRefusedException with {@link RefusalCode#CANCELLED} if the latch is deleted or
     *     its lifetime ends before it opens
     */
    void await() throws InterruptedException;

    /**
     * Waits until the latch is open, or the given time has elapsed.
     *
     * @param timeout how long to wait
     * @return whether it is open
     * @throws ClusterUnavailableException in an outage, as for {@link
     *     DistributedLock#tryLock(Duration)}
     * @throws InterruptedException if interrupted while waiting
     * @throws LockRefusedException as for {@link #await()}
     */
    boolean await(Duration timeout) throws InterruptedException;
}
