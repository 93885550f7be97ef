package io.raftlock.spring.integration;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A lock of the client as Spring Integration sees it. */
final class RegistryLock implements DistributedLock {
    private final DistributedLock lock;
    private final SpringExceptions exceptions;

    RegistryLock(DistributedLock lock, SpringExceptions exceptions) {
        this.lock = lock;
        this.exceptions = exceptions;
    }

    @Override
    public void lock() {
        boolean _ =
                exceptions.acquire(
                        () -> {
                            lock.lock();
                            return true;
                        });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        boolean _ =
                exceptions.acquire(
                        () -> {
                            lock.lockInterruptibly();
                            return true;
                        });
    }

    @Override
    public boolean tryLock() {
        return exceptions.acquire(lock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(Duration.ofNanos(unit.toNanos(time)), AcquireOptions.defaults());
    }

    @Override
    public boolean tryLock(Duration longest, AcquireOptions options) throws InterruptedException {
        return exceptions.acquire(() -> lock.tryLock(longest, exceptions.timed(options)));
    }

    @Override
    public void lockWith(AcquireOptions options) {
        boolean _ =
                exceptions.acquire(
                        () -> {
                            lock.lockWith(options);
                            return true;
                        });
    }

    @Override
    public String name() {
        return lock.name();
    }

    @Override
    public FencingToken fencingToken() {
        return lock.fencingToken();
    }

    @Override
    public void extend(Duration time) {
        lock.extend(time);
    }

    @Override
    public Duration remaining() {
        return lock.remaining();
    }

    @Override
    public boolean isHeldByCurrentThread() {
        return lock.isHeldByCurrentThread();
    }

    @Override
    public int holdCount() {
        return lock.holdCount();
    }

    @Override
    public LockGrant acquire(AcquireOptions options) {
        return lock.acquire(options);
    }

    @Override
    public Optional<LockGrant> tryAcquire(Duration longest, AcquireOptions options) {
        return lock.tryAcquire(longest, options);
    }

    @Override
    public CompletableFuture<LockGrant> acquireAsync(AcquireOptions options) {
        return lock.acquireAsync(options);
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> tryAcquireAsync(
            Duration longest, AcquireOptions options) {
        return lock.tryAcquireAsync(longest, options);
    }

    // The default methods would not keep the caller's trace context.

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return lock.runAsync(body);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return lock.runAsync(options, body);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Duration longest,
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return lock.runAsync(longest, options, body);
    }

    @Override
    public void unlock() {
        exceptions.unlock(lock::unlock);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RegistryLock same && lock.equals(same.lock);
    }

    @Override
    public int hashCode() {
        return lock.hashCode();
    }

    @Override
    public String toString() {
        return lock.toString();
    }
}
