package io.raftlock.cli.run;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The functions that acquire the lock or semaphore permit for a command, with or without a timeout.
 *
 * @param within acquires the lock or permit within the given timeout, or yields empty
 * @param withoutLimit acquires the lock or permit, waiting indefinitely
 */
public record Wanted(
        Function<Duration, CompletableFuture<Optional<LockGrant>>> within,
        Supplier<CompletableFuture<LockGrant>> withoutLimit) {

    public static Wanted lock(DistributedLock lock, AcquireOptions options) {
        return new Wanted(
                wait -> lock.tryAcquireAsync(wait, options), () -> lock.acquireAsync(options));
    }

    public static Wanted permit(DistributedSemaphore semaphore, AcquireOptions options) {
        return new Wanted(
                wait -> semaphore.tryAcquireAsync(1, wait, options),
                () -> semaphore.acquireAsync(1, options));
    }
}
