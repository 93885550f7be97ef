package io.raftlock.spring.integration;

import org.jspecify.annotations.Nullable;
import org.springframework.integration.util.CheckedCallable;

/**
 * Keeps the exception of one task of {@code executeLocked}. Spring unlocks in a {@code finally}
 * block, so an exception from the unlock would otherwise discard it.
 */
final class TaskFailure {
    private @Nullable Throwable thrown;

    <T, E extends Throwable> CheckedCallable<T, E> watch(CheckedCallable<T, E> task) {
        return () -> {
            try {
                return task.call();
            } catch (Throwable failure) {
                thrown = failure;
                throw failure;
            }
        };
    }

    /** Adds the task's exception, if there was one, to the exception that has replaced it. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    RuntimeException addTo(RuntimeException reported) {
        if (thrown != null && thrown != reported) {
            reported.addSuppressed(thrown);
        }
        return reported;
    }
}
