package io.raftlock.client.internal.locks;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.Holder;
import io.raftlock.client.internal.locks.ThreadHolds.ReentrantHold;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One thread's holds in one client, including lost holds whose loss has not been reported to the
 * thread yet. Confined to that thread.
 */
final class ThreadOwner {
    private final long number;
    private final OwedUnlocks owedUnlocks;
    private final ThreadHolds holds = new ThreadHolds();

    /**
     * Creates the state of one thread.
     *
     * @param number unique among the owners of the client
     * @param owedUnlocks counts the {@code unlock} calls still expected for locks that were
     *     reported as lost; shared by all threads of the client
     */
    private ThreadOwner(long number, OwedUnlocks owedUnlocks) {
        this.number = number;
        this.owedUnlocks = owedUnlocks;
    }

    /** Returns a thread-local that creates each thread's owner, numbered by the counter. */
    static ThreadLocal<ThreadOwner> perThread(AtomicLong counter) {
        // The owner number has a separate thread-local, so that it survives when an idle thread's
        // ThreadOwner is removed. A Long keeps no class of this library reachable, which matters
        // because a pooled thread may outlive the client and the application.
        ThreadLocal<Long> numbers = ThreadLocal.withInitial(counter::incrementAndGet);
        OwedUnlocks owedUnlocks = new OwedUnlocks();
        return ThreadLocal.withInitial(() -> new ThreadOwner(numbers.get(), owedUnlocks));
    }

    long number() {
        return number;
    }

    /** Whether this thread holds nothing and has been notified of all losses. */
    boolean isIdle() {
        return holds.isEmpty();
    }

    /**
     * Increments the hold count if this thread holds the lock. Returns false if the lock has to be
     * acquired.
     *
     * @throws LockLostException if this thread has lost the lock and the loss has not been reported
     *     yet. Silently reacquiring would hide the loss from the outer block that relies on the
     *     hold
     */
    boolean reenter(LockKey lock) {
        LockLostException loss = takeUnreportedLoss(lock);
        // Also check the other half of a read-write lock: a downgrade relies on the write hold, and
        // an upgrade on the read hold.
        LockLostException counterpartLoss = takeUnreportedLoss(lock.counterpart());
        if (loss != null || counterpartLoss != null) {
            throw loss != null ? loss : counterpartLoss;
        }
        ReentrantHold entry = holds.get(lock);
        if (entry == null) {
            return false;
        }
        if (entry.holdCount == Integer.MAX_VALUE) {
            throw new Error("Maximum lock count exceeded");
        }
        entry.holdCount++;
        return true;
    }

    /**
     * If this thread has lost the lock, marks the loss as reported and returns the exception to
     * throw. Returns null if there is no unreported loss, or if closing the client caused it.
     */
    private @Nullable LockLostException takeUnreportedLoss(LockKey lock) {
        ReentrantHold entry = holds.get(lock);
        LossReason loss = entry == null ? null : entry.hold.lossReason();
        if (entry == null || loss == null) {
            return null;
        }
        markLossReported(lock, entry.holdCount, loss);
        // If the client was closed, let the acquire proceed and fail with the same exception that
        // any other thread would get.
        return loss == LossReason.CLIENT_CLOSED ? null : entry.hold.lostException(loss);
    }

    void addHold(LockKey lock, Hold hold) {
        hold.setHolder(Holder.thisThread());
        holds.add(lock, hold);
    }

    /**
     * Checks that this thread holds none of the requested locks in another form: as part of a
     * different lock set, or individually when a set is requested.
     *
     * @throws LockRefusedException if it holds one
     * @throws LockLostException if it has lost such a hold and the loss has not been reported yet
     */
    void requireNoOverlap(LockKey requestedLock) {
        boolean involvesLockSet = holds.hasLockSet() || requestedLock.isSet();
        if (!requestedLock.mode().equals(LockMode.MUTEX) || !involvesLockSet) {
            return;
        }
        for (LockName name : requestedLock.names()) {
            LockKey heldLock =
                    Objects.requireNonNullElse(
                            holds.lockSetOf(name), new LockKey(name, LockMode.MUTEX));
            LockLostException loss = takeUnreportedLoss(heldLock);
            if (loss != null) {
                throw loss;
            }
            if (holds.get(heldLock) != null) {
                throw Errors.overlap(name, heldLock, requestedLock);
            }
        }
    }

    /** Returns the read hold that the request would upgrade, or null if it is not an upgrade. */
    @Nullable Hold readHoldUpgradedBy(LockKey requestedLock) {
        ReentrantHold readEntry =
                requestedLock.mode().equals(LockMode.WRITE)
                        ? holds.get(requestedLock.counterpart())
                        : null;
        return readEntry == null ? null : readEntry.hold;
    }

    /**
     * Marks a loss of the read hold as reported, since the failed upgrade throws a {@link
     * LockLostException}.
     */
    void upgradeFailed(LockKey requestedLock) {
        LockLostException _ = takeUnreportedLoss(requestedLock.counterpart());
    }

    /**
     * Returns, for each cached lock that this thread holds, the request number of the acquire that
     * obtained it from the cluster.
     */
    List<Long> cachedAcquireNumbers() {
        return holds.cachedAcquireNumbers();
    }

    /**
     * Returns this thread's hold count. If the lock was lost, returning 0 counts as reporting the
     * loss.
     */
    int holdCount(LockKey lock) {
        ReentrantHold entry = holds.get(lock);
        if (entry == null) {
            return 0;
        }
        LossReason loss = entry.hold.lossReason();
        if (loss != null) {
            markLossReported(lock, entry.holdCount, loss);
            return 0;
        }
        return entry.holdCount;
    }

    /** Returns how long this thread's hold is guaranteed to last, or 0 if it has none. */
    long remainingNanos(LockKey lock) {
        ReentrantHold entry = holds.get(lock);
        return entry == null ? 0 : entry.hold.leftNanos();
    }

    /**
     * Returns the hold of this thread.
     *
     * @throws IllegalMonitorStateException if there is none
     * @throws LockLostException if it was lost
     */
    Hold requireHold(LockKey lock) {
        Hold hold = latestHold(lock);
        LossReason loss = hold.lossReason();
        if (loss != null) {
            throw hold.lostException(loss);
        }
        return hold;
    }

    /** As {@link #requireHold}, but returns a lost hold until its loss has been reported. */
    Hold latestHold(LockKey lock) {
        ReentrantHold entry = holds.get(lock);
        if (entry == null) {
            throw notHeld(lock, owedUnlocks.reason(lock));
        }
        return entry.hold;
    }

    /**
     * Decrements the hold count.
     *
     * @return the hold to release if the count reached zero, or null
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LockLostException if it was lost
     */
    @Nullable Hold decrementHoldCount(LockKey lock) {
        ReentrantHold entry = holds.get(lock);
        if (entry == null) {
            throw notHeld(lock, owedUnlocks.countUnlock(lock));
        }
        LossReason loss = entry.hold.lossReason();
        if (loss != null) {
            markLossReported(lock, entry.holdCount - 1, loss);
            throw entry.hold.lostException(loss);
        }
        entry.holdCount--;
        if (entry.holdCount > 0) {
            return null;
        }
        holds.remove(lock);
        return entry.hold;
    }

    /**
     * Records that the thread was notified of the loss, after which it may acquire the lock again.
     */
    private void markLossReported(LockKey lock, int unlocksLeft, LossReason loss) {
        ReentrantHold entry = holds.get(lock);
        holds.remove(lock);
        if (entry != null) {
            entry.hold.markTold();
        }
        owedUnlocks.add(lock, unlocksLeft, loss);
    }

    private static IllegalMonitorStateException notHeld(LockKey lock, @Nullable LossReason loss) {
        return loss != null
                ? Errors.lockLost(lock.toString(), loss)
                : new IllegalMonitorStateException(
                        "this thread does not hold the lock \"%s\"; only the thread that locked it can unlock it"
                                .formatted(lock));
    }
}
