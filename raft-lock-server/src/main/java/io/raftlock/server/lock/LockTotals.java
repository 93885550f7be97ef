package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;

import java.util.function.UnaryOperator;

/** Counts and indexes across all locks. They are derived from the locks, so snapshots omit them. */
final class LockTotals {
    private final HoldDeadlines deadlines = new HoldDeadlines();
    private final PrefixUsage prefixes = new PrefixUsage();
    private final QueueLengths queues = new QueueLengths();
    private final StoredIndex stored;
    private final Footprint footprint;
    private int cachedCount;
    private int waiterCount;

    LockTotals(ClientUsage clients, Footprint footprint) {
        this.footprint = footprint;
        stored = new StoredIndex(clients, prefixes, footprint);
    }

    int waiterCount() {
        return waiterCount;
    }

    int cachedCount() {
        return cachedCount;
    }

    QueueLengths queues() {
        return queues;
    }

    PrefixUsage prefixes() {
        return prefixes;
    }

    HoldDeadlines deadlines() {
        return deadlines;
    }

    /**
     * Returns the index of the state that belongs to no session: reservations, latches and resized
     * semaphores.
     */
    StoredIndex stored() {
        return stored;
    }

    void adjustLockCount(Lock lock, int delta) {
        prefixes.add(lock.name(), Quota.Resource.LOCKS, delta);
        footprint.add(delta * Footprint.ofLock(lock));
    }

    void holdBegan(Grant hold) {
        deadlines.add(hold);
        cachedCount += hold.isCached() ? 1 : 0;
        footprint.add(Footprint.ofHold(hold));
        if (hold.isReservation()) {
            stored.add(hold.toEntry());
        }
    }

    void holdEnded(Grant hold) {
        deadlines.remove(hold);
        cachedCount -= hold.isCached() ? 1 : 0;
        footprint.add(-Footprint.ofHold(hold));
        if (hold.isReservation()) {
            stored.remove(hold.toEntry());
        }
    }

    /**
     * Counts a new waiter.
     *
     * @param canonicalName maps a name to the equal instance in the lock table, so that no copy is
     *     retained
     */
    void waitBegan(Claim claim, UnaryOperator<LockName> canonicalName) {
        waiterCount++;
        footprint.add(Footprint.ofWait(claim));
        for (LockName name : claim.names()) {
            footprint.add(queues.addWaiter(canonicalName.apply(name)) ? Footprint.QUEUE_BYTES : 0);
            prefixes.add(name, Quota.Resource.WAITERS, 1);
        }
    }

    void waitEnded(Claim claim) {
        waiterCount--;
        footprint.add(-Footprint.ofWait(claim));
        for (LockName name : claim.names()) {
            footprint.add(queues.removeWaiter(name) ? -Footprint.QUEUE_BYTES : 0);
            prefixes.add(name, Quota.Resource.WAITERS, -1);
        }
    }
}
