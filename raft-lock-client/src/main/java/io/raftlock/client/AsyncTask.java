package io.raftlock.client;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A task that holds a lock until the stage that it returns has completed. Cancelling the result
 * does not end the hold, because the task may still be running.
 */
final class AsyncTask<T extends @Nullable Object> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Function<? super LockGrant, ? extends CompletionStage<T>> body;

    private AsyncTask(Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        this.body = body;
    }

    /**
     * Runs the task once the lock is acquired.
     *
     * @param acquire is cancelled if the result is completed first
     */
    static <T extends @Nullable Object> CompletableFuture<T> run(
            CompletableFuture<LockGrant> acquire,
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        AsyncTask<T> task = new AsyncTask<>(body);
        CompletableFuture<?> unused = acquire.whenComplete(task::acquired);
        unused = task.result.whenComplete((any, thrown) -> acquire.cancel(false));
        return task.result;
    }

    private void acquired(@Nullable LockGrant grant, @Nullable Throwable failure) {
        if (grant == null) {
            result.completeExceptionally(Objects.requireNonNull(failure));
        } else if (result.isDone()) {
            CompletableFuture<Void> unused = grant.releaseAsync();
        } else {
            run(grant);
        }
    }

    private void run(LockGrant grant) {
        try {
            CompletionStage<T> stage =
                    Objects.requireNonNull(
                            body.apply(grant),
                            "the task returned null instead of a CompletionStage");
            CompletionStage<T> unused =
                    stage.whenComplete((value, thrown) -> ended(grant, value, causeOf(thrown)));
        } catch (Throwable thrown) {
            // Throwable: whatever ends the task, the lock has to be released.
            ended(grant, null, thrown);
        }
    }

    private void ended(LockGrant grant, @Nullable T value, @Nullable Throwable thrown) {
        CompletableFuture<Void> unused =
                grant.releaseAsync()
                        .whenComplete((released, lost) -> complete(value, thrown, causeOf(lost)));
    }

    /** An exception of the task takes precedence over the loss of its lock. */
    @SuppressWarnings("NullAway") // the value is null only if the task's stage had that result
    private void complete(@Nullable T value, @Nullable Throwable thrown, @Nullable Throwable lost) {
        if (thrown != null) {
            if (lost != null && lost != thrown) {
                thrown.addSuppressed(lost);
            }
            result.completeExceptionally(thrown);
        } else if (lost != null) {
            result.completeExceptionally(lost);
        } else {
            result.complete(value);
        }
    }

    /** Returns the exception itself, which later stages wrap. */
    private static @Nullable Throwable causeOf(@Nullable Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null
                ? thrown.getCause()
                : thrown;
    }
}
