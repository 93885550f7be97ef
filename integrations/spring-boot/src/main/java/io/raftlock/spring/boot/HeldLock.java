package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.LossReason;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What one call of a {@link Locked} method holds. If a thread owns it, only that thread may use it;
 * a grant can be used and released by any thread.
 */
interface HeldLock {

    /** Returns the name for messages; of a set of locks, all names with commas between them. */
    String name();

    /** Returns the names of all locks of a set, in order, or else the only name. */
    List<String> names();

    /** Returns whether nobody else can hold the lock at the same time. */
    boolean isExclusive();

    /**
     * Returns the fencing token.
     *
     * @throws io.raftlock.client.LockLostException if the lock was lost
     */
    FencingToken token();

    /**
     * Checks, without a request to the cluster, that the lock is still held.
     *
     * @throws io.raftlock.client.LockLostException if it was lost
     */
    void requireHeld();

    /** As {@link io.raftlock.client.LockGrant#lost}. */
    CompletionStage<LossReason> lost();

    /** As {@link io.raftlock.client.LockGrant#releaseRequested}. */
    CompletionStage<String> releaseRequested();

    /** Lets an operator who takes the lock interrupt this thread, until the result is closed. */
    InterruptibleWork beginWork();

    /** Returns whether the thread held the lock already, so that the call's options are ignored. */
    default boolean isReentered() {
        return false;
    }

    /** Makes the hold end after the given time from now. */
    void extend(Duration time);

    /**
     * Releases the lock, and waits for the cluster to confirm it. Call this or {@link
     * #releaseAsync} exactly once, also after a loss.
     *
     * @throws io.raftlock.client.LockLostException if the lock was lost before
     */
    void release();

    /**
     * Releases the lock as {@link #release} does, and reports failures through the future. Only a
     * grant is released without blocking.
     */
    CompletableFuture<Void> releaseAsync();
}
