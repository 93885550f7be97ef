package io.raftlock.client.internal.locks;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The holds that one thread has neither released nor been told are lost. That thread adds and
 * removes them, and the loop evicts expired ones, so access is synchronized. The loop must never
 * block, so nothing that could reach a log or a meter runs under the monitor.
 */
final class ThreadHolds {
    /**
     * Applications leave holds to expire on purpose, under ever new names. Other losses are never
     * evicted.
     */
    private static final int MAX_EXPIRED_HOLDS = 1_000;

    private final Map<LockKey, ReentrantHold> holds = new HashMap<>();

    /** The held locks that the client caches. The cluster does not know which thread holds them. */
    private final Set<LockKey> cachedLocks = new LinkedHashSet<>();

    /** Maps the name of each lock that is held as part of a lock set to the set's key. */
    private final Map<LockName, LockKey> lockSetsByMember = new HashMap<>();

    /** The locks whose holds have reached their time limit, in that order. */
    private final SequencedSet<LockKey> expiredLocks = new LinkedHashSet<>();

    /** A hold and its reentrancy count, which is confined to the owning thread. */
    static final class ReentrantHold {
        final Hold hold;
        int holdCount = 1;

        private ReentrantHold(Hold hold) {
            this.hold = hold;
        }
    }

    void add(LockKey lock, Hold hold) {
        ReentrantHold entry = new ReentrantHold(hold);
        put(lock, entry);
        hold.whenRevoked(
                () -> {
                    if (hold.lossReason() == LossReason.MAX_HOLD_REACHED) {
                        recordExpiry(lock, entry);
                    }
                });
    }

    private synchronized void put(LockKey lock, ReentrantHold entry) {
        holds.put(lock, entry);
        if (entry.hold.cached() != null) {
            cachedLocks.add(lock);
        }
        if (lock.isSet()) {
            lock.names().forEach(name -> lockSetsByMember.put(name, lock));
        }
    }

    private synchronized void recordExpiry(LockKey lock, ReentrantHold entry) {
        if (holds.get(lock) == entry
                && expiredLocks.add(lock)
                && expiredLocks.size() > MAX_EXPIRED_HOLDS) {
            LockKey oldest = expiredLocks.getFirst();
            // Lets the rest of the client forget the hold too.
            Objects.requireNonNull(holds.get(oldest)).hold.markTold();
            remove(oldest);
        }
    }

    synchronized void remove(LockKey lock) {
        ReentrantHold entry = holds.remove(lock);
        if (entry == null) {
            return;
        }
        cachedLocks.remove(lock);
        expiredLocks.remove(lock);
        if (lock.isSet()) {
            lock.names().forEach(lockSetsByMember::remove);
        }
    }

    synchronized @Nullable ReentrantHold get(LockKey lock) {
        return holds.get(lock);
    }

    synchronized boolean isEmpty() {
        return holds.isEmpty();
    }

    synchronized boolean hasLockSet() {
        return !lockSetsByMember.isEmpty();
    }

    /** Returns the held lock set that contains the lock, if any. */
    synchronized @Nullable LockKey lockSetOf(LockName name) {
        return lockSetsByMember.get(name);
    }

    /**
     * Returns, for each cached lock, the request number of the acquire that obtained it from the
     * cluster.
     */
    synchronized List<Long> cachedAcquireNumbers() {
        if (cachedLocks.isEmpty()) {
            return List.of();
        }
        return cachedLocks.stream()
                .limit(ProtocolLimits.MAX_HOLDS_IN_USE)
                .map(lock -> Objects.requireNonNull(holds.get(lock)).hold.number())
                .toList();
    }
}
