package io.raftlock.client.internal.locks;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.LockKey;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.WeakHashMap;

/**
 * Counts the {@code unlock} calls that threads still owe for locks already reported as lost. A
 * thread <em>owes</em> one call for each {@code lock} call that it has not yet matched. These
 * unlocks release nothing, and throw with the loss reason stored here. The counts are kept in the
 * client, not in thread-locals, because many threads never make these calls and a thread may
 * outlive the client. For use by any thread.
 */
final class OwedUnlocks {
    /**
     * The maximum number of locks tracked per thread. The oldest are forgotten: their {@code
     * unlock} then reports that the lock is not held.
     */
    private static final int MAX_LOCKS_PER_THREAD = 1_000;

    private final Map<Thread, SequencedMap<LockKey, LostHold>> lostHoldsByThread =
            new WeakHashMap<>();

    private record LostHold(long unlockCount, LossReason reason) {}

    /**
     * Adds unlocks that the calling thread owes for a lock. The reason replaces any earlier one.
     */
    synchronized void add(LockKey lock, int unlockCount, LossReason reason) {
        if (unlockCount > 0) {
            SequencedMap<LockKey, LostHold> lostHolds =
                    lostHoldsByThread.computeIfAbsent(
                            Thread.currentThread(), thread -> new LinkedHashMap<>());
            LostHold previous = lostHolds.remove(lock);
            lostHolds.put(
                    lock,
                    new LostHold(
                            previous == null ? unlockCount : previous.unlockCount + unlockCount,
                            reason));
            if (lostHolds.size() > MAX_LOCKS_PER_THREAD) {
                lostHolds.pollFirstEntry();
            }
        }
    }

    /** Returns why the calling thread lost the lock, or null if it owes no unlock for it. */
    synchronized @Nullable LossReason reason(LockKey lock) {
        Map<LockKey, LostHold> lostHolds = lostHoldsByThread.get(Thread.currentThread());
        LostHold lostHold = lostHolds == null ? null : lostHolds.get(lock);
        return lostHold == null ? null : lostHold.reason;
    }

    /**
     * Records one unlock by the calling thread. Returns the loss reason, or null if no unlock was
     * owed.
     */
    synchronized @Nullable LossReason countUnlock(LockKey lock) {
        Map<LockKey, LostHold> lostHolds = lostHoldsByThread.get(Thread.currentThread());
        LostHold lostHold = lostHolds == null ? null : lostHolds.get(lock);
        if (lostHolds == null || lostHold == null) {
            return null;
        }
        if (lostHold.unlockCount > 1) {
            lostHolds.put(lock, new LostHold(lostHold.unlockCount - 1, lostHold.reason));
        } else {
            lostHolds.remove(lock);
            if (lostHolds.isEmpty()) {
                lostHoldsByThread.remove(Thread.currentThread());
            }
        }
        return lostHold.reason;
    }
}
