package io.raftlock.client.internal.calls;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future of an acquire, or a stage derived from it. Cancelling or explicitly completing a stage
 * also cancels a pending acquire, because the function that was to use and release the grant will
 * not run, and the lock would leak. The stages between the acquire and that stage are not
 * cancelled, because their functions may be running under the lock.
 *
 * <p>A thread that blocks on the acquire's own future completes that future itself, by running a
 * task called the <i>completer</i>. Relying on a callback thread could deadlock, because all
 * callback threads may be blocked on such futures.
 */
final class AcquireFuture<T extends @Nullable Object> extends GrantStage<T> {
    /** A no-op completer for derived stages, which a blocked thread must not complete itself. */
    private static final CompletableFuture<Runnable> NO_COMPLETER =
            CompletableFuture.completedFuture(AcquireFuture::doNothing);

    /** The acquire's own future if this is a derived stage, and otherwise null. */
    private final @Nullable AcquireFuture<?> rootFuture;

    /**
     * Provides the task that completes this future, once that task is set. Never exposed to user
     * code.
     */
    private final CompletableFuture<Runnable> completer;

    AcquireFuture() {
        this(null, new CompletableFuture<>());
    }

    private AcquireFuture(
            @Nullable AcquireFuture<?> rootFuture, CompletableFuture<Runnable> completer) {
        this.rootFuture = rootFuture;
        this.completer = completer;
        if (rootFuture == null) {
            carry(new GrantDelivery(this));
        }
    }

    /** Completes the acquire's own future with a grant. Returns false if it was already done. */
    boolean deliver(T value, HeldGrant grant) {
        Objects.requireNonNull(delivery()).arrived(grant, userDependents());
        return complete(value);
    }

    /**
     * Sets the task that completes this future. The task must be safe to run immediately,
     * repeatedly, and on any thread on which user code is allowed. This method wakes waiting
     * threads, and does not run the task itself.
     */
    void setCompleter(Runnable task) {
        completer.complete(task);
    }

    @Override
    public T join() {
        claim();
        if (!isDone()) {
            completeIfNoUserDependents(completer.join());
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        claim();
        if (!isDone()) {
            completeIfNoUserDependents(completer.get());
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        claim();
        long start = System.nanoTime();
        if (!isDone()) {
            completeIfNoUserDependents(completer.get(timeout, unit));
        }
        return super.get(
                unit.toNanos(Math.max(0, timeout)) - (System.nanoTime() - start),
                TimeUnit.NANOSECONDS);
    }

    private static void doNothing() {}

    /**
     * Runs the completer unless the user has added dependents. Dependents must run on the callback
     * executor, not on a thread that is waiting for something else.
     */
    private void completeIfNoUserDependents(Runnable task) {
        if (userDependents() <= 0) {
            task.run();
        }
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        claim();
        return new AcquireFuture<>(rootFuture == null ? this : rootFuture, NO_COMPLETER);
    }

    /** Returns a future that can be cancelled or completed without affecting this one. */
    @Override
    public CompletableFuture<T> copy() {
        return minimalCompletionStage().toCompletableFuture();
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        setCompleter(AcquireFuture::doNothing);
        return cancelAcquireIf(super.cancel(mayInterruptIfRunning));
    }

    @Override
    public boolean complete(T value) {
        setCompleter(AcquireFuture::doNothing);
        return cancelAcquireIf(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        setCompleter(AcquireFuture::doNothing);
        return cancelAcquireIf(super.completeExceptionally(failure));
    }

    /**
     * Cancels the acquire if this is a derived stage that was cancelled or completed explicitly,
     * and returns the argument. This method is not called when a stage is completed by its
     * predecessor.
     */
    private boolean cancelAcquireIf(boolean wasEndedExplicitly) {
        if (wasEndedExplicitly && rootFuture != null) {
            rootFuture.cancel(false);
        }
        return wasEndedExplicitly;
    }
}
