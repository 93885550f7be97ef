package io.raftlock.migration;

import com.baomidou.lock.executor.AbstractLockExecutor;

import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

@Component
@Order(0) // ahead of lock4j's own executor, which stays on Redis
class StagedExecutor extends AbstractLockExecutor<List<RLock>> {
    private static final ThreadLocal<List<String>> ENTERED =
            ThreadLocal.withInitial(ArrayList::new);

    private final List<RedissonClient> stores;

    StagedExecutor(
            @Value("${locks.stage}") LockStage stage,
            RedissonClient redis,
            ObjectProvider<LockClient> raftLock) {
        stores =
                switch (stage) {
                    case OLD -> List.of(redis);
                    case BOTH -> List.of(raftLock.getObject().redisson, redis);
                    case NEW -> List.of(raftLock.getObject().redisson);
                };
    }

    @Override
    public boolean renewal() {
        return true; // passes on a lease of -1, which selects the watchdog
    }

    @Override
    public List<RLock> acquire(String key, String value, long leaseMillis, long waitMillis) {
        ENTERED.get().add(key);
        List<RLock> held = new ArrayList<>();
        boolean hasAll = false;
        try {
            for (RedissonClient store : stores) {
                RLock lock = store.getLock(key);
                if (!lock.tryLock(waitMillis, leaseMillis, TimeUnit.MILLISECONDS)) {
                    return null;
                }
                held.add(lock);
            }
            hasAll = held.size() == 1 || extendQuickly(held.get(0), leaseMillis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            if (!hasAll) {
                releaseLock(key, value, held);
            }
        }
        return hasAll ? held : null;
    }

    private static boolean extendQuickly(RLock lock, long leaseMillis) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leaseMillis) / 10;
        if (leaseMillis > 0 && lock.tryLock(0, leaseMillis, TimeUnit.MILLISECONDS)) {
            lock.unlock(); // the re-entry has restarted the lease
        }
        return lock.isHeldByCurrentThread()
                && (leaseMillis <= 0 || System.nanoTime() - deadline < 0);
    }

    @Override
    public boolean releaseLock(String key, String value, List<RLock> locks) {
        ENTERED.get().remove(key);
        boolean isOutermost = !ENTERED.get().contains(key);
        boolean wasInterrupted = Thread.interrupted();
        boolean hasReleasedAll = true;
        for (RLock lock : locks) {
            try {
                do {
                    lock.unlock(); // a call that threw earlier may have left a surplus hold
                } while (isOutermost && lock.isHeldByCurrentThread());
            } catch (RuntimeException failure) {
                hasReleasedAll = false;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return hasReleasedAll;
    }
}
