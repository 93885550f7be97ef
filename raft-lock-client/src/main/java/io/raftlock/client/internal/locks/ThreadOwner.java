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
 * One thread as an owner of locks in one client: its holds, and losses that it has not been told
 * of. Used and kept by that thread alone.
 */
final class ThreadOwner {
    private final long number;
    private final OwedUnlocks owed;
    private final Map<LockKey, Reentrant> holds = new HashMap<>();

    /** Those that are uses of cached locks: the cluster does not know whose they are. */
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
     * @param owed of all threads of the client
     */
    private ThreadOwner(long number, OwedUnlocks owed) {
        this.number = number;
        this.owed = owed;
    }

    /** Returns the client's threads as owners, numbered by the counter. */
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

    /** Whether this thread holds nothing and has been told of all losses. */
    boolean isIdle() {
        return holds.isEmpty();
    }

    /**
     * Counts up if this thread holds the lock; false if it has to acquire it.
     *
     * @throws LockLostException if this thread held the lock and lost it, and is told so now: an
     *     outer block relies on that hold
     */
    boolean reenter(LockKey lock) {
        LockLostException lost = markLossTold(lock);
        // A writer that becomes a reader relies on that hold, and the reverse.
        LockLostException counterpartLost = markLossTold(lock.counterpart());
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

    /** Returns the exception that tells this thread of a loss, or null if there is none to tell. */
    private @Nullable LockLostException markLossTold(LockKey lock) {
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
     * Checks that this thread holds none of the wanted locks as part of something else.
     *
     * @throws LockRefusedException if it does
     * @throws LockLostException if it did and lost it, and is told so now
     */
    void requireNoOverlap(LockKey wanted) {
        if (!wanted.mode().equals(LockMode.MUTEX) || (sets.isEmpty() && !wanted.isSet())) {
            return;
        }
        for (LockName name : wanted.names()) {
            LockKey held = sets.getOrDefault(name, new LockKey(name, LockMode.MUTEX));
            LockLostException lost = markLossTold(held);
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

    /** The exception of an upgrade has told this thread of the loss of its read hold, if any. */
    void upgradeFailed(LockKey wanted) {
        LockLostException unused = markLossTold(wanted.counterpart());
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
     * Returns how often this thread holds the lock. If the thread has lost the lock, the answer 0
     * tells it so.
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

    /** Returns how long this thread holds the lock for certain; 0 if it does not. */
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
     * Counts down.
     *
     * @return the hold to release if that was the last count, or null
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

    /** The thread is told of the loss, and may acquire the lock again from now on. */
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
