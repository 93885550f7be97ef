package io.raftlock.client;

import java.time.Duration;

/**
 * A latch that programs wait for until it has been counted down, as with {@link
 * java.util.concurrent.CountDownLatch}. It opens once and stays open: use a name for each occasion.
 *
 * <pre>{@code
 * client.latch("import/2026-12-21", 3).countDown(); // by each of three programs
 * client.latch("import/2026-12-21", 3).await();     // by all that need the result
 * }</pre>
 *
 * <p>The cluster keeps the count, so it outlives the programs that counted. It stores a latch from
 * its first count-down; reading or awaiting one stores nothing. A closed latch stays until it is
 * {@linkplain #delete deleted} or its {@linkplain #countDown(int, Duration) lifetime} ends. An open
 * one may also be forgotten to make room, once there are 100,000 latches. After that, the name is a
 * new latch with the full count.
 */
public interface DistributedLatch {

    /** Returns the name. */
    String name();

    /** Counts down by one, as {@link #countDown(int)} does. */
    default int countDown() {
        return countDown(1);
    }

    /**
     * Counts down, but not below zero, and exactly once, also if a leader fails meanwhile. Not
     * interruptible; the interrupt flag stays set.
     *
     * @param by at least 1
     * @return what remains of the count
     * @throws ClusterUnavailableException if the cluster was not reached: nothing was counted
     * @throws OutcomeUnknownException if there is no answer within the request timeout
     * @throws LockRefusedException with {@link RefusalCode#WRONG_KIND} if the name is in use as
     *     another kind of lock, or as a latch with another count
     */
    int countDown(int by);

    /**
     * Counts down as {@link #countDown(int)} does, and sets when the cluster deletes the latch,
     * whether it is open or not. A later count-down with a lifetime replaces that end; one without
     * leaves it as it is.
     *
     * @param by at least 1
     * @param lifetime from now; more than zero and at most ten years
     * @return what remains of the count
     * @throws LockRefusedException with {@link RefusalCode#INCOMPATIBLE} if a node is too old
     */
    default int countDown(int by, Duration lifetime) {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not support lifetimes");
    }

    /**
     * Deletes the latch with its count. If it is closed, calls of {@link #await()} that wait for it
     * throw. Fails as {@link #countDown(int)} does.
     *
     * @return false if the cluster had stored no such latch
     * @throws LockRefusedException with {@link RefusalCode#INCOMPATIBLE} if a node is too old
     */
    default boolean delete() {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement delete");
    }

    /** Returns what remains of the count; fails as {@link #countDown(int)} does. */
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
     * Waits until the latch is open, but not longer than that.
     *
     * @return whether it is open
     * @throws InterruptedException if interrupted while waiting
     * @throws LockRefusedException as for {@link #await()}
     */
    boolean await(Duration longest) throws InterruptedException;
}
