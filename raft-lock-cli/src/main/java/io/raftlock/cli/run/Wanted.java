package io.raftlock.cli.run;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The lock or semaphore permit that a command needs.
 *
 * @param within acquires it within the given timeout, or yields empty
 * @param withoutLimit acquires it, waiting indefinitely
 */
public record Wanted(
        AcquireOptions options,
        BiFunction<Duration, AcquireOptions, CompletableFuture<Optional<LockGrant>>> within,
        Function<AcquireOptions, CompletableFuture<LockGrant>> withoutLimit) {

    public static Wanted lock(DistributedLock lock, AcquireOptions options) {
        return new Wanted(options, lock::tryAcquireAsync, lock::acquireAsync);
    }

    public static Wanted permit(DistributedSemaphore semaphore, AcquireOptions options) {
        return new Wanted(
                options,
                (wait, given) -> semaphore.tryAcquireAsync(1, wait, given),
                given -> semaphore.acquireAsync(1, given));
    }

    /**
     * Acquires it, or yields empty if another owner holds it. Fails if the cluster is unavailable
     * at the end of the wait.
     *
     * @param wait null for no limit
     * @param queued is completed if the acquire has to wait
     */
    CompletableFuture<Optional<LockGrant>> acquire(
            @Nullable Duration wait, CompletableFuture<Void> queued) {
        if (Duration.ZERO.equals(wait)) {
            return within.apply(Duration.ZERO, options);
        }
        AcquireOptions reporting = options.onProgress(_ -> queued.complete(null));
        return wait == null
                ? withoutLimit.apply(reporting).thenApply(Optional::of)
                : within.apply(wait, reporting.failIfUnavailable())
                        .exceptionallyCompose(this::tryAfterFailover);
    }

    private CompletableFuture<Optional<LockGrant>> tryAfterFailover(Throwable failure) {
        return failure instanceof ClusterUnavailableException
                ? within.apply(Duration.ZERO, options)
                : CompletableFuture.failedFuture(failure);
    }
}
