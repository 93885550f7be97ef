package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LossReason;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/**
 * The fencing token of the {@link Locked} method that is running on this thread, and what becomes
 * of its lock. If locked methods are nested, all of this is about the innermost one.
 */
public final class LockedToken {
    private static final ThreadLocal<@Nullable HeldLock> CURRENT = new ThreadLocal<>();

    private LockedToken() {}

    /**
     * Returns the token.
     *
     * @throws IllegalStateException if no such method is running on this thread
     * @throws io.raftlock.client.LockLostException if the lock has been lost
     */
    public static FencingToken current() {
        return currentLock().token();
    }

    /**
     * Returns a stage that completes when the lock is lost, as {@link
     * io.raftlock.client.LockGrant#lost} does. Any thread may use the stage.
     *
     * @throws IllegalStateException if no such method is running on this thread
     */
    public static CompletionStage<LossReason> lost() {
        return currentLock().lost();
    }

    /**
     * Returns a stage that completes with the operator's reason when the lock's release is
     * requested, as {@link io.raftlock.client.LockGrant#releaseRequested} does. Any thread may use
     * the stage.
     *
     * @throws IllegalStateException if no such method is running on this thread
     */
    public static CompletionStage<String> releaseRequested() {
        return currentLock().releaseRequested();
    }

    static HeldLock currentLock() {
        HeldLock lock = CURRENT.get();
        if (lock == null) {
            throw new IllegalStateException(
                    "no @Locked method is running on this thread; call the method through its"
                            + " Spring bean, and read the token before handing work to other"
                            + " threads");
        }
        return lock;
    }

    /** What runs under the lock. */
    interface Body {
        @Nullable Object proceed() throws Throwable;
    }

    static @Nullable Object during(Body body, HeldLock lock) throws Throwable {
        HeldLock outer = CURRENT.get();
        CURRENT.set(lock);
        try {
            return body.proceed();
        } finally {
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }
}
