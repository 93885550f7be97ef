package io.raftlock.spring.boot;

import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;

/** What a {@link Locked} method returns, which decides when its work has ended. */
enum ResultKind {
    /** The work has ended when the method returns. */
    VALUE,
    /** The work has ended when the returned future completes. */
    FUTURE;

    /**
     * Classifies a return type.
     *
     * @throws InvalidLockedException if the end of the work cannot be observed
     */
    static ResultKind of(Method method, Class<?> type) {
        if (CompletionStage.class.isAssignableFrom(type)
                && type.isAssignableFrom(CompletableFuture.class)) {
            return FUTURE;
        }
        if (Future.class.isAssignableFrom(type)
                || Flow.Publisher.class.isAssignableFrom(type)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null
                || KotlinDetector.isSuspendingFunction(method)) {
            throw new InvalidLockedException(
                    method,
                    "would release the lock too early, because the work goes on after the method has returned",
                    "Return a CompletableFuture, or take the lock with DistributedLock.runAsync.");
        }
        return VALUE;
    }

    /** Returns whether a call that is skipped can still return a result of this kind. */
    boolean canBeEmpty() {
        return this == FUTURE;
    }
}
