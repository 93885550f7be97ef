package io.raftlock.spring.integration;

import io.raftlock.client.AcquireOptions;

import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.DistributedLock;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/** A lock of the client as Spring Integration sees it. */
final class RegistryLock implements DistributedLock {
    private final io.raftlock.client.DistributedLock lock;
    private final SpringExceptions exceptions;

    RegistryLock(io.raftlock.client.DistributedLock lock, SpringExceptions exceptions) {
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
    public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
        return tryLock(waitTime, AcquireOptions.defaults().maxHold(ttl));
    }

    private boolean tryLock(Duration longest, AcquireOptions options) throws InterruptedException {
        return exceptions.acquire(() -> lock.tryLock(longest, exceptions.timed(options)));
    }

    @Override
    public void lock(Duration ttl) {
        boolean _ =
                exceptions.acquire(
                        () -> {
                            lock.lockWith(AcquireOptions.defaults().maxHold(ttl));
                            return true;
                        });
    }

    @Override
    public Condition newCondition() {
        return lock.newCondition();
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
