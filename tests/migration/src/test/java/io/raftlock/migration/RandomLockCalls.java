package io.raftlock.migration;

import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Makes a seeded sequence of calls whose results do not depend on timing. Also compiles on Java 8.
 */
final class RandomLockCalls {
    private static final String[] NAMES = {"a", "{a}", "b:{tag}:c", "ключ"};
    private static final int LEASE_MINUTES = 100;

    private enum Call {
        LOCK,
        TRY,
        TRY_WITH_LEASE,
        TRY_WITH_WAIT,
        TRY_ASYNC,
        UNLOCK,
        UNLOCK_ASYNC,
        FORCE,
        QUERY,
        MULTI
    }

    private RandomLockCalls() {}

    static List<String> results(long seed, int count, RedissonClient... clients) throws Exception {
        Random random = new Random(seed);
        List<String> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            RedissonClient client = clients[random.nextInt(clients.length)];
            RLock lock = lock(client, seed, random);
            RLock both = client.getMultiLock(lock, lock(client, seed, random));
            Call call = Call.values()[random.nextInt(Call.values().length)];
            long owner = random.nextInt(4) == 0 ? 1L << 40 : Thread.currentThread().threadId();
            Object result;
            try {
                result = make(call, lock, both, owner);
            } catch (IllegalMonitorStateException notHeld) {
                result = "not held";
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof IllegalMonitorStateException)) {
                    throw failure;
                }
                result = "not held";
            }
            results.add(
                    call + " " + lock.getName() + ": " + result + ", count " + lock.getHoldCount());
        }
        return results;
    }

    private static RLock lock(RedissonClient client, long seed, Random random) {
        String name = NAMES[random.nextInt(NAMES.length)] + seed;
        return random.nextInt(4) == 0 ? client.getSpinLock(name) : client.getLock(name);
    }

    @SuppressWarnings({"StatementSwitchToExpressionSwitch", "LockNotBeforeTry"})
    private static Object make(Call call, RLock lock, RLock both, long owner) throws Exception {
        switch (call) {
            case LOCK:
                if (lock.isLocked() && !lock.isHeldByCurrentThread()) {
                    return "would block";
                }
                lock.lock();
                return "done";
            case TRY:
                return lock.tryLock();
            case TRY_WITH_LEASE:
                return lock.tryLock(0, LEASE_MINUTES, TimeUnit.MINUTES);
            case TRY_WITH_WAIT:
                return lock.tryLock(20, TimeUnit.MILLISECONDS);
            case TRY_ASYNC:
                return lock.tryLockAsync(owner).get();
            case UNLOCK:
                lock.unlock();
                return "done";
            case UNLOCK_ASYNC:
                return lock.unlockAsync(owner).get();
            case FORCE:
                return lock.forceUnlock();
            case QUERY:
                long ttl = lock.remainTimeToLive();
                return lock.isLocked()
                        + " "
                        + lock.isHeldByThread(owner)
                        + " "
                        + (ttl < 0 ? ttl : Math.round(ttl / 600_000.0));
            case MULTI:
                boolean isHeld = both.tryLock();
                if (isHeld) {
                    both.unlock();
                }
                return isHeld;
        }
        throw new AssertionError(call);
    }
}
