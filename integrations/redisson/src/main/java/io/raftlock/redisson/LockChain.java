package io.raftlock.redisson;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.raftlock.client.ClusterUnavailableException;

import org.jspecify.annotations.Nullable;
import org.redisson.api.RLock;
import org.redisson.client.RedisException;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * The locks behind one {@link RLock}: one, or the members of a multi-lock in the order of their
 * names, and in the stage BOTH the lock on Redis. It is held only while all are. Its owners are
 * Redisson's thread ids.
 */
record LockChain(List<SingleLock> members, @Nullable RLock onRedis) {
    /** How long some members are held while the next is awaited, whose holder may want them. */
    private static final long ROUND_MILLIS = 3_000;

    private static final long MIN_PATIENCE_MILLIS = 100;

    /** Unless it returns true, the owner's hold count is unchanged. */
    boolean acquire(long owner, Wait wait, long leaseMillis) throws InterruptedException {
        if (members.size() == 1 && onRedis == null) {
            return members.getFirst().acquire(owner, wait, leaseMillis);
        }
        // Under the watchdog, no lease runs down while the others are awaited.
        while (members.getFirst().acquire(owner, wait, Hold.WATCHDOG)) {
            boolean hasAll = acquireOthers(owner, wait, leaseMillis);
            if (hasAll || wait.isOver()) {
                return hasAll;
            }
        }
        return false;
    }

    private boolean acquireOthers(long owner, Wait wait, long leaseMillis)
            throws InterruptedException {
        Wait round = Wait.ofMillis(Math.min(wait.leftMillis(), ROUND_MILLIS));
        int count = 1;
        RLock heldOnRedis = null;
        boolean hasAll = false;
        try {
            while (count < members.size()
                    && members.get(count).acquire(owner, round, Hold.WATCHDOG)) {
                count++;
            }
            if (count == members.size()
                    && (onRedis == null || acquire(onRedis, owner, wait, leaseMillis))) {
                heldOnRedis = onRedis;
                // The caller must get nearly all of each lease.
                Wait patience = Wait.ofMillis(Math.max(leaseMillis / 10, MIN_PATIENCE_MILLIS));
                hasAll =
                        members.stream().allMatch(member -> member.setLease(owner, leaseMillis))
                                && (leaseMillis == Hold.WATCHDOG
                                        || onRedis == null
                                        || !patience.isOver());
            }
        } catch (ClusterUnavailableException outage) {
            if (wait.isOver()) {
                throw outage;
            }
        } finally {
            if (!hasAll) {
                RuntimeException _ = release(members.subList(0, count), heldOnRedis, owner);
            }
        }
        return hasAll;
    }

    private static boolean acquire(RLock lock, long owner, Wait wait, long leaseMillis)
            throws InterruptedException {
        long waitMillis = wait.isOver() ? -1 : wait.leftMillis();
        CompletionStage<Boolean> attempt =
                wait.isEndless()
                        ? lock.lockAsync(leaseMillis, MILLISECONDS, owner).thenApply(_ -> true)
                        : lock.tryLockAsync(waitMillis, leaseMillis, MILLISECONDS, owner);
        try {
            return attempt.toCompletableFuture().get();
        } catch (ExecutionException failure) {
            throw causeOf(failure);
        } catch (InterruptedException interrupted) {
            // Not every version of Redisson releases a lock whose acquire was cancelled.
            attempt.thenCompose(
                    isHeld -> isHeld ? lock.unlockAsync(owner) : new CompletableFuture<>());
            throw interrupted;
        }
    }

    void release(long owner) {
        RuntimeException failure = release(members, onRedis, owner);
        if (failure != null) {
            throw failure;
        }
    }

    /** Releases as many as it can, and returns the last failure. */
    private static @Nullable RuntimeException release(
            List<SingleLock> locks, @Nullable RLock onRedis, long owner) {
        RuntimeException failure = null;
        try {
            if (onRedis != null) {
                onRedis.unlockAsync(owner).toCompletableFuture().join();
            }
        } catch (CompletionException thrown) {
            failure = causeOf(thrown);
        }
        for (SingleLock lock : locks) {
            try {
                lock.release(owner);
            } catch (RuntimeException thrown) {
                failure = thrown;
            }
        }
        return failure;
    }

    private static RuntimeException causeOf(Exception failure) {
        return failure.getCause() instanceof RuntimeException own
                ? own
                : new RedisException(failure);
    }

    int holdCount(long owner) {
        int count = members.stream().mapToInt(lock -> lock.holdCount(owner)).min().orElseThrow();
        return count > 0 && (onRedis == null || onRedis.isHeldByThread(owner)) ? count : 0;
    }

    boolean isLocked() {
        return single().isLocked() || (onRedis != null && onRedis.isLocked());
    }

    long timeToLiveMillis() {
        long millis = single().timeToLiveMillis();
        return onRedis == null ? millis : Math.max(millis, onRedis.remainTimeToLive());
    }

    boolean forceRelease() {
        boolean wasHeld = single().forceRelease();
        return (onRedis != null && onRedis.forceUnlock()) || wasHeld;
    }

    SingleLock single() {
        if (members.size() > 1) {
            throw new UnsupportedOperationException("call this on the multi-lock's members");
        }
        return members.getFirst();
    }
}
