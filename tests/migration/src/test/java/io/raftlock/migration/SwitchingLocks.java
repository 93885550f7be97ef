package io.raftlock.migration;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;

import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

record SwitchingLocks(LockStage stage, RedissonClient redisson, RaftLockClient client) {
    void run(String name, Duration lease, Runnable work) {
        DistributedLock lock = client.lock(name);
        Runnable checkedWork =
                () -> {
                    if (!lock.isHeldByCurrentThread()) {
                        throw new IllegalStateException(name + " was lost while waiting for Redis");
                    }
                    work.run();
                };
        switch (stage) {
            case OLD -> withRedisson(name, lease, work);
            case BOTH -> lock.run(() -> withRedisson(name, lease, checkedWork));
            case NEW -> lock.run(work);
        }
    }

    private void withRedisson(String name, Duration lease, Runnable work) {
        RLock old = redisson.getLock(name);
        old.lock(lease.toMillis(), TimeUnit.MILLISECONDS);
        try {
            work.run();
        } finally {
            old.unlock();
        }
    }
}
