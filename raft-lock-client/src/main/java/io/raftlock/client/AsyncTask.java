package io.raftlock.client;

import io.raftlock.client.internal.base.Revocable;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A task that holds a lock until the stage that it returns has completed. Cancelling the result
 * does not end the hold, because the task may still be running.
 */
final class AsyncTask<T extends @Nullable Object> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Function<? super LockGrant, ? extends CompletionStage<T>> body;
    private final Executor traceContext;

    AsyncTask(Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        this(body, Runnable::run);
    }

    /**
     * Creates a task that runs in the given trace context.
     *
     * @param traceContext a same-thread executor that restores the caller's trace context; used to
     *     run the task and to complete the result
     */
    AsyncTask(
            Function<? super LockGrant, ? extends CompletionStage<T>> body, Executor traceContext) {
        this.body = Objects.requireNonNull(body, "body");
        this.traceContext = traceContext;
    }

    /**
     * Runs the task once the lock is acquired.
     *
     * @param acquire the pending acquire, which is cancelled if the returned future completes first
     */
    CompletableFuture<T> runAfter(CompletableFuture<LockGrant> acquire) {
        return start(acquire, this::onAcquired);
    }

    /** Runs the task if the lock is acquired in time, and otherwise fails the result. */
    CompletableFuture<T> runWithin(DistributedLock lock, Duration timeout, AcquireOptions options) {
        Objects.requireNonNull(options, "options");
        return start(
                lock.tryAcquireAsync(timeout, options.failIfUnavailable()),
                grant -> {
                    if (grant.isPresent()) {
                        onAcquired(grant.get());
                    } else {
                        result.completeExceptionally(Timeouts.ofLock(lock.name(), timeout));
                    }
                });
    }

    /**
     * Attaches the task directly to the acquire, because an intermediate stage could be cancelled
     * and leak the grant.
     */
    private <A> CompletableFuture<T> start(CompletableFuture<A> acquire, Consumer<A> onValue) {
        acquire.whenComplete(
                (value, failure) ->
                        traceContext.execute(
                                failure == null
                                        ? () -> onValue.accept(value)
                                        : () -> result.completeExceptionally(failure)));
        result.whenComplete((value, thrown) -> acquire.cancel(false));
        return result;
    }

    private void onAcquired(LockGrant grant) {
        if (result.isDone()) {
            grant.releaseAsync();
        } else {
            run(grant);
        }
    }

    private void run(LockGrant grant) {
        // A stage cannot be interrupted, but an operator's command waits for it.
        Runnable endWork =
                grant instanceof Revocable revocable ? revocable.beginWork(() -> {}) : () -> {};
        try {
            CompletionStage<T> stage =
                    Objects.requireNonNull(
                            body.apply(grant),
                            "the task returned null instead of a CompletionStage");
            stage.whenComplete((value, thrown) -> finish(grant, endWork, value, causeOf(thrown)));
        } catch (Throwable thrown) {
            // Catch errors too: the lock must be released however the task ends.
            finish(grant, endWork, null, thrown);
        }
    }

    private void finish(
            LockGrant grant, Runnable endWork, @Nullable T value, @Nullable Throwable thrown) {
        endWork.run();
        grant.releaseAsync()
                .whenComplete(
                        (released, releaseFailure) ->
                                traceContext.execute(
                                        () -> complete(value, thrown, causeOf(releaseFailure))));
    }

    /**
     * Completes the result. An exception from the task takes precedence over the loss of its lock.
     */
    @SuppressWarnings({
        "NullAway", // the value is null only if the task's stage had that result
        "ReferenceEquality" // an exception cannot suppress itself
    })
    private void complete(
            @Nullable T value, @Nullable Throwable thrown, @Nullable Throwable releaseFailure) {
        if (thrown != null) {
            if (releaseFailure != null && releaseFailure != thrown) {
                thrown.addSuppressed(releaseFailure);
            }
            result.completeExceptionally(thrown);
        } else if (releaseFailure != null) {
            result.completeExceptionally(releaseFailure);
        } else {
            result.complete(value);
        }
    }

    /** Unwraps the {@link CompletionException} that dependent stages add. */
    private static @Nullable Throwable causeOf(@Nullable Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null
                ? thrown.getCause()
                : thrown;
    }
}
