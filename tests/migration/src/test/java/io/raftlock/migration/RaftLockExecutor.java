package io.raftlock.migration;

import com.baomidou.lock.executor.AbstractLockExecutor;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;

import org.springframework.stereotype.Component;

import java.time.Duration;

@Component
class RaftLockExecutor extends AbstractLockExecutor<DistributedLock> {
    private final RaftLockClient client;

    RaftLockExecutor(RaftLockClient client) {
        this.client = client;
    }

    @Override
    public boolean renewal() {
        return true; // passes on an expiry of -1
    }

    @Override
    public DistributedLock acquire(String key, String value, long expire, long acquireTimeout) {
        AcquireOptions options = AcquireOptions.defaults().failIfUnavailable();
        if (expire > 0) {
            options = options.maxHold(Duration.ofMillis(expire));
        }
        DistributedLock lock = client.lock(key);
        lock.holdCount(); // dismisses the loss of a hold that was left to expire
        try {
            return obtainLockInstance(
                    lock.tryLock(Duration.ofMillis(acquireTimeout), options), lock);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    @Override
    public boolean releaseLock(String key, String value, DistributedLock lock) {
        lock.unlock(); // throws if the lock was lost; lock4j would only log a false
        return true;
    }
}
