package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The result of one call. A promise is <em>settled</em> once the event loop has completed it with a
 * value or a failure, or the caller has given up waiting. Only the first of these takes effect, so
 * a call is never both granted and timed out.
 */
public final class CallPromise<T> {
    private final AtomicReference<@Nullable Object> outcome = new AtomicReference<>();
    private final Consumer<CallPromise<T>> wakeCaller;

    /** Runs once the promise is settled. Set before the promise is shared with other threads. */
    private Runnable afterSettling = () -> {};

    /**
     * A failure whose exception is created by the throwing thread, so that it has that thread's
     * stack trace.
     */
    private record Failure(Supplier<? extends RuntimeException> exception) {}

    private record Value<T>(T value) {}

    private enum GivenUp {
        GIVEN_UP
    }

    private CallPromise(Consumer<CallPromise<T>> wakeCaller) {
        this.wakeCaller = wakeCaller;
    }

    /** Creates a promise for a caller that blocks in {@link #await}. */
    public static <T> CallPromise<T> forThisThread(Loop loop) {
        Thread waiter = Thread.currentThread();
        return new CallPromise<>(
                _ -> {
                    if (Thread.currentThread() != waiter) {
                        loop.unpark(waiter);
                    }
                });
    }

    /**
     * Creates a promise for a caller that does not block.
     *
     * @param wakeCaller gets the promise on the thread that settles it, and must not block
     */
    public static <T> CallPromise<T> withCallback(Consumer<CallPromise<T>> wakeCaller) {
        return new CallPromise<>(wakeCaller);
    }

    public boolean complete(T value) {
        return settle(new Value<>(value));
    }

    public boolean fail(Supplier<? extends RuntimeException> exception) {
        return settle(new Failure(exception));
    }

    /**
     * Records that the caller has stopped waiting. Returns false if the promise was already
     * settled.
     */
    public boolean giveUp() {
        boolean isFirst = outcome.compareAndSet(null, GivenUp.GIVEN_UP);
        if (isFirst) {
            afterSettling.run();
        }
        return isFirst;
    }

    /** Sets the task that runs once the caller has been woken, or has given up. */
    void afterSettling(Runnable task) {
        afterSettling = task;
    }

    /** Wakes the caller again, in case an error cut the first attempt short. */
    void wakeAgain() {
        if (outcome.get() != GivenUp.GIVEN_UP) {
            wakeCaller.accept(this);
        }
    }

    public boolean isSettled() {
        return outcome.get() != null;
    }

    public boolean hasValue() {
        return outcome.get() instanceof Value<?>;
    }

    private boolean settle(Object result) {
        boolean isFirst = outcome.compareAndSet(null, result);
        if (isFirst) {
            wakeCaller.accept(this);
            afterSettling.run();
        }
        return isFirst;
    }

    /** Waits regardless of interrupts, and restores the interrupt flag afterwards. */
    public void await(Loop loop) {
        boolean interrupted = false;
        while (!isSettled()) {
            loop.park(this, Long.MAX_VALUE);
            interrupted |= Thread.interrupted();
        }
        restoreInterrupt(interrupted);
    }

    /** Waits as {@link #await(Loop)} does, but not beyond the deadline on the loop's clock. */
    public void await(Loop loop, long deadlineNanos) {
        boolean interrupted = false;
        for (long remainingNanos = deadlineNanos - loop.nanoTime();
                remainingNanos > 0 && !isSettled();
                remainingNanos = deadlineNanos - loop.nanoTime()) {
            loop.park(this, remainingNanos);
            interrupted |= Thread.interrupted();
        }
        restoreInterrupt(interrupted);
    }

    /**
     * Waits until the promise is settled, the deadline passes, or the thread is interrupted. Leaves
     * the interrupt flag set.
     */
    public void awaitInterruptibly(Loop loop, long deadlineNanos) {
        for (long remainingNanos = deadlineNanos - loop.nanoTime();
                remainingNanos > 0 && !isSettled() && !Thread.currentThread().isInterrupted();
                remainingNanos = deadlineNanos - loop.nanoTime()) {
            loop.park(this, remainingNanos);
        }
    }

    private static void restoreInterrupt(boolean interrupted) {
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns the value, or throws the failure.
     *
     * @throws IllegalStateException if the promise is not settled, or was given up
     */
    @SuppressWarnings("unchecked") // only complete() makes a Value
    public T get() {
        Object result = outcome.get();
        if (result instanceof Failure failure) {
            throw failure.exception.get();
        }
        if (result instanceof Value<?> value) {
            return (T) value.value;
        }
        throw new IllegalStateException("no result: " + result);
    }
}
