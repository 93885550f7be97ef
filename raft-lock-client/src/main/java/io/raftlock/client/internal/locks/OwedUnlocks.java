package io.raftlock.client.internal.locks;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.LockKey;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Counts the {@code unlock} calls that threads still owe for holds already reported as lost. Those
 * calls release nothing, and throw with the loss reason stored here. The counts are kept in the
 * client, not in thread-locals, because many threads never make these calls and a thread may
 * outlive the client. For use by any thread.
 */
final class OwedUnlocks {
    /**
     * The maximum number of locks tracked per thread. The oldest are forgotten: their {@code
     * unlock} then reports that the lock is not held.
     */
    private static final int MAX_NAMES = 1_000;

    private final Map<Thread, PerThread> threads = new WeakHashMap<>();

    private record Debt(long count, LossReason reason) {}

    private static final class PerThread extends LinkedHashMap<LockKey, Debt> {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<LockKey, Debt> eldest) {
            return size() > MAX_NAMES;
        }
    }

    /** Adds unlocks that the calling thread owes, because of its latest loss. */
    synchronized void add(LockKey lock, int count, LossReason reason) {
        if (count > 0) {
            PerThread unlocks =
                    threads.computeIfAbsent(Thread.currentThread(), thread -> new PerThread());
            Debt previousDebt = unlocks.remove(lock);
            unlocks.put(
                    lock,
                    new Debt(previousDebt == null ? count : previousDebt.count + count, reason));
        }
    }

    /** Returns why the calling thread lost the lock, or null if it owes no unlock for it. */
    synchronized @Nullable LossReason reason(LockKey lock) {
        PerThread unlocks = threads.get(Thread.currentThread());
        Debt debt = unlocks == null ? null : unlocks.get(lock);
        return debt == null ? null : debt.reason;
    }

    /**
     * Records one unlock by the calling thread. Returns the loss reason, or null if no unlock was
     * owed.
     */
    synchronized @Nullable LossReason countUnlock(LockKey lock) {
        PerThread unlocks = threads.get(Thread.currentThread());
        Debt debt = unlocks == null ? null : unlocks.get(lock);
        if (unlocks == null || debt == null) {
            return null;
        }
        if (debt.count > 1) {
            unlocks.put(lock, new Debt(debt.count - 1, debt.reason));
        } else {
            unlocks.remove(lock);
            if (unlocks.isEmpty()) {
                threads.remove(Thread.currentThread());
            }
        }
        return debt.reason;
    }
}
