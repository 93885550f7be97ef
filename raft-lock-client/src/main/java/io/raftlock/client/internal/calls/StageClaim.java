package io.raftlock.client.internal.calls;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One stage's claim on the grants among its inputs. Whichever comes first decides it: the start of
 * the stage's function, which then owns the grants, or the end of the stage. For use by any thread.
 */
final class StageClaim {
    private final @Nullable GrantDelivery first;
    private final @Nullable GrantDelivery second;
    private final AtomicBoolean isDecided = new AtomicBoolean();

    StageClaim(@Nullable GrantDelivery first, @Nullable GrantDelivery second) {
        this.first = first;
        this.second = second;
    }

    boolean isOnAGrant() {
        return first != null || second != null;
    }

    void stageEnded() {
        if (isDecided.compareAndSet(false, true)) {
            if (first != null) {
                first.withdraw();
            }
            if (second != null) {
                second.withdraw();
            }
        }
    }

    private <R extends @Nullable Object> R call(@Nullable Object value, Supplier<R> function) {
        if (!isDecided.compareAndSet(false, true)) {
            // The stage is done, and ignores this exception.
            throw GrantDelivery.undone();
        }
        return first == null || value == null ? function.get() : first.receive(function);
    }

    <A extends @Nullable Object, R extends @Nullable Object> Function<A, R> function(
            Function<A, R> fn) {
        Objects.requireNonNull(fn);
        return a -> call(a, () -> fn.apply(a));
    }

    <A extends @Nullable Object, B extends @Nullable Object, R extends @Nullable Object>
            BiFunction<A, B, R> biFunction(BiFunction<A, B, R> fn) {
        Objects.requireNonNull(fn);
        return (a, b) -> call(a, () -> fn.apply(a, b));
    }

    <A extends @Nullable Object> Consumer<A> consumer(Consumer<A> fn) {
        Objects.requireNonNull(fn);
        return a -> run(a, () -> fn.accept(a));
    }

    <A extends @Nullable Object, B extends @Nullable Object> BiConsumer<A, B> biConsumer(
            BiConsumer<A, B> fn) {
        Objects.requireNonNull(fn);
        return (a, b) -> run(a, () -> fn.accept(a, b));
    }

    private void run(@Nullable Object value, Runnable function) {
        boolean _ =
                call(
                        value,
                        () -> {
                            function.run();
                            return true;
                        });
    }
}
