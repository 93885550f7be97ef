package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;

import java.util.function.UnaryOperator;

/** What is counted and indexed across all locks. Derived from them, so no snapshot has it. */
final class LockTotals {
    private final HoldDeadlines deadlines = new HoldDeadlines();
    private final PrefixUsage prefixes = new PrefixUsage();
    private final QueueLengths queues = new QueueLengths();
    private final StoredIndex stored;
    private final Footprint footprint;
    private int cached;
    private int waiters;

    LockTotals(ClientUsage clients, Footprint footprint) {
        this.footprint = footprint;
        stored = new StoredIndex(clients, prefixes, footprint);
    }

    int waiterCount() {
        return waiters;
    }

    int cachedCount() {
        return cached;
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

    StoredIndex stored() {
        return stored;
    }

    void addLocks(Lock lock, int more) {
        prefixes.add(lock.name(), Quota.Resource.LOCKS, more);
        footprint.add(more * Footprint.ofLock(lock));
    }

    void holdBegan(Grant hold) {
        deadlines.add(hold);
        cached += hold.isCached() ? 1 : 0;
        footprint.add(Footprint.ofHold(hold));
        if (hold.isReservation()) {
            stored.add(hold.toEntry());
        }
    }

    void holdEnded(Grant hold) {
        deadlines.remove(hold);
        cached -= hold.isCached() ? 1 : 0;
        footprint.add(-Footprint.ofHold(hold));
        if (hold.isReservation()) {
            stored.remove(hold.toEntry());
        }
    }

    /**
     * @param shared returns the copy of a name that its lock has
     */
    void waitBegan(Claim claim, UnaryOperator<LockName> shared) {
        waiters++;
        footprint.add(Footprint.ofWait(claim));
        for (LockName name : claim.names()) {
            footprint.add(queues.joined(shared.apply(name)) ? Footprint.QUEUE_BYTES : 0);
            prefixes.add(name, Quota.Resource.WAITERS, 1);
        }
    }

    void waitEnded(Claim claim) {
        waiters--;
        footprint.add(-Footprint.ofWait(claim));
        for (LockName name : claim.names()) {
            footprint.add(queues.left(name) ? -Footprint.QUEUE_BYTES : 0);
            prefixes.add(name, Quota.Resource.WAITERS, -1);
        }
    }
}
