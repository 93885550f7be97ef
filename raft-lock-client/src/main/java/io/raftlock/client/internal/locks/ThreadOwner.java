package io.raftlock.client.internal.locks;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.Holder;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One thread's holds in one client, including lost holds that have not been reported to it yet.
 * Confined to that thread.
 */
final class ThreadOwner {
    private final long number;
    private final OwedUnlocks owed;
    private final Map<LockKey, Reentrant> holds = new HashMap<>();

    /** The holds that use cached locks, whose current owner the cluster does not know. */
    private final Set<LockKey> cached = new LinkedHashSet<>();

    /** The set that each name is held in. */
    private final Map<LockName, LockKey> sets = new HashMap<>();

    /** A hold and its reentrancy count. */
    private static final class Reentrant {
        private final Hold hold;
        private int count = 1;

        Reentrant(Hold hold) {
            this.hold = hold;
        }
    }

    /**
     * @param number unique among the owners of the client
     * @param owed shared by all threads of the client
     */
    private ThreadOwner(long number, OwedUnlocks owed) {
        this.number = number;
        this.owed = owed;
    }

    /** Returns a thread-local that creates each thread's owner, numbered by the counter. */
    static ThreadLocal<ThreadOwner> perThread(AtomicLong counter) {
        // A thread that holds nothing keeps its number but no object of this library: it may
        // outlive the client and the application.
        ThreadLocal<Long> numbers = ThreadLocal.withInitial(counter::incrementAndGet);
        OwedUnlocks owed = new OwedUnlocks();
        return ThreadLocal.withInitial(() -> new ThreadOwner(numbers.get(), owed));
    }

    long number() {
        return number;
    }

    /** Whether this thread holds nothing and has been notified of all losses. */
    boolean isIdle() {
        return holds.isEmpty();
    }

    /**
     * Increments the hold count if this thread holds the lock. Returns false if it has to acquire
     * it.
     *
     * @throws LockLostException if this thread has lost the lock and the loss has not been reported
     *     yet, because an outer block relies on that hold
     */
    boolean reenter(LockKey lock) {
        LockLostException lost = takeUnreportedLoss(lock);
        // A downgrade relies on the write hold, and an upgrade on the read hold.
        LockLostException counterpartLost = takeUnreportedLoss(lock.counterpart());
        if (lost != null || counterpartLost != null) {
            throw lost != null ? lost : counterpartLost;
        }
        Reentrant found = holds.get(lock);
        if (found == null) {
            return false;
        }
        if (found.count == Integer.MAX_VALUE) {
            throw new Error("Maximum lock count exceeded");
        }
        found.count++;
        return true;
    }

    /**
     * Marks a loss of the lock as reported. Returns the exception to throw, or null if there is
     * none.
     */
    private @Nullable LockLostException takeUnreportedLoss(LockKey lock) {
        Reentrant found = holds.get(lock);
        LossReason lost = found == null ? null : found.hold.lossReason();
        if (found == null || lost == null) {
            return null;
        }
        markTold(lock, found.count, lost);
        // The acquire that follows reports a closed client, as for threads that held nothing.
        return lost == LossReason.CLIENT_CLOSED ? null : found.hold.lostException(lost);
    }

    void acquired(LockKey lock, Hold hold) {
        hold.setHolder(Holder.thisThread());
        holds.put(lock, new Reentrant(hold));
        if (hold.cached() != null) {
            cached.add(lock);
        }
        if (lock.isSet()) {
            lock.names().forEach(name -> sets.put(name, lock));
        }
    }

    /**
     * Checks that this thread holds none of the wanted locks under another key, alone or in a set.
     *
     * @throws LockRefusedException if it does
     * @throws LockLostException if it has lost such a hold and the loss has not been reported yet
     */
    void requireNoOverlap(LockKey wanted) {
        if (!wanted.mode().equals(LockMode.MUTEX) || (sets.isEmpty() && !wanted.isSet())) {
            return;
        }
        for (LockName name : wanted.names()) {
            LockKey held = sets.getOrDefault(name, new LockKey(name, LockMode.MUTEX));
            LockLostException lost = takeUnreportedLoss(held);
            if (lost != null) {
                throw lost;
            }
            if (holds.containsKey(held)) {
                throw Errors.overlap(name, held, wanted);
            }
        }
    }

    /** Returns the read hold of this thread if it wants the write lock, and otherwise null. */
    @Nullable Hold readHoldUpgradedBy(LockKey wanted) {
        Reentrant read =
                wanted.mode().equals(LockMode.WRITE) ? holds.get(wanted.counterpart()) : null;
        return read == null ? null : read.hold;
    }

    /** Marks a loss of the read hold as reported, since the failed upgrade throws for it. */
    void upgradeFailed(LockKey wanted) {
        LockLostException unused = takeUnreportedLoss(wanted.counterpart());
    }

    /** Returns the numbers of the acquires whose cached locks this thread is using. */
    List<Long> cachedInUse() {
        if (cached.isEmpty()) {
            return List.of();
        }
        return cached.stream()
                .limit(ProtocolLimits.MAX_HOLDS_IN_USE)
                .map(lock -> Objects.requireNonNull(holds.get(lock)).hold.number())
                .toList();
    }

    /**
     * Returns this thread's hold count. If the lock was lost, returning 0 counts as reporting the
     * loss.
     */
    int count(LockKey lock) {
        Reentrant found = holds.get(lock);
        if (found == null) {
            return 0;
        }
        LossReason lost = found.hold.lossReason();
        if (lost != null) {
            markTold(lock, found.count, lost);
            return 0;
        }
        return found.count;
    }

    /** Returns how long this thread's hold is guaranteed to last, or 0 if it has none. */
    long leftNanos(LockKey lock) {
        Reentrant found = holds.get(lock);
        return found == null ? 0 : found.hold.leftNanos();
    }

    /**
     * Returns the hold of this thread.
     *
     * @throws IllegalMonitorStateException if there is none
     * @throws LockLostException if it was lost
     */
    Hold held(LockKey lock) {
        Reentrant found = holds.get(lock);
        if (found == null) {
            throw notHeld(lock, owed.reason(lock));
        }
        LossReason lost = found.hold.lossReason();
        if (lost != null) {
            throw found.hold.lostException(lost);
        }
        return found.hold;
    }

    /**
     * Decrements the hold count.
     *
     * @return the hold to release if the count reached zero, or null
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LockLostException if it was lost
     */
    @Nullable Hold exit(LockKey lock) {
        Reentrant found = holds.get(lock);
        if (found == null) {
            throw notHeld(lock, owed.countUnlock(lock));
        }
        LossReason lost = found.hold.lossReason();
        if (lost != null) {
            markTold(lock, found.count - 1, lost);
            throw found.hold.lostException(lost);
        }
        found.count--;
        if (found.count > 0) {
            return null;
        }
        forget(lock);
        return found.hold;
    }

    private void forget(LockKey lock) {
        holds.remove(lock);
        cached.remove(lock);
        if (lock.isSet()) {
            lock.names().forEach(sets::remove);
        }
    }

    /**
     * Records that the thread was notified of the loss, after which it may acquire the lock again.
     */
    private void markTold(LockKey lock, int unlocksLeft, LossReason lost) {
        Reentrant ended = holds.get(lock);
        forget(lock);
        if (ended != null) {
            ended.hold.markTold();
        }
        owed.add(lock, unlocksLeft, lost);
    }

    private static IllegalMonitorStateException notHeld(LockKey lock, @Nullable LossReason lost) {
        return lost != null
                ? Errors.lockLost(lock.toString(), lost)
                : new IllegalMonitorStateException(
                        "this thread does not hold the lock \"%s\"; only the thread that locked it can unlock it"
                                .formatted(lock));
    }
}
