package io.raftlock.spring.boot;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.LossReason;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One reentrant hold of a lock that the current thread owns. */
final class ThreadHeldLock implements HeldLock {
    private final DistributedLock lock;
    private final boolean isExclusive;

    ThreadHeldLock(DistributedLock lock, boolean isExclusive) {
        this.lock = lock;
        this.isExclusive = isExclusive;
    }

    @Override
    public String name() {
        return lock.name();
    }

    @Override
    public List<String> names() {
        return lock.names();
    }

    @Override
    public boolean isExclusive() {
        return isExclusive;
    }

    @Override
    public FencingToken token() {
        return lock.fencingToken();
    }

    @Override
    public void requireHeld() {
        FencingToken unused = token();
    }

    @Override
    public boolean isReentered() {
        return lock.holdCount() > 1;
    }

    @Override
    public CompletionStage<LossReason> lost() {
        return lock.lost();
    }

    @Override
    public CompletionStage<String> releaseRequested() {
        return lock.releaseRequested();
    }

    @Override
    public InterruptibleWork beginWork() {
        return InterruptibleWork.under(lock);
    }

    @Override
    public void extend(Duration time) {
        lock.extend(time);
    }

    @Override
    public void release() {
        lock.unlock();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        try {
            release();
            return CompletableFuture.completedFuture(null);
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }
}
