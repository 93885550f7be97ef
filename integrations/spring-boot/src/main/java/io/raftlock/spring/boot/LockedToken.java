package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;

import org.jspecify.annotations.Nullable;

/** The fencing token of the {@link Locked} method that is running on this thread. */
public final class LockedToken {
    private static final ThreadLocal<@Nullable HeldLock> CURRENT = new ThreadLocal<>();

    private LockedToken() {}

    /**
     * Returns the token. If locked methods are nested, this is the token of the innermost one.
     *
     * @throws IllegalStateException if no such method is running on this thread
     * @throws io.raftlock.client.LockLostException if the lock has been lost
     */
    public static FencingToken current() {
        return currentLock().token();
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
