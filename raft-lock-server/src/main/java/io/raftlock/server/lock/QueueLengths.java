package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;

/** Tracks which locks have waiters, and the length of the longest queue, without scanning locks. */
final class QueueLengths {
    private final LinkedHashMap<LockName, Integer> byName = new LinkedHashMap<>();

    /**
     * Element {@code i} is the number of queues with more than {@code i} waiters, and is never 0.
     */
    private final List<Integer> queuesLongerThan = new ArrayList<>();

    /** Counts a new waiter, and returns whether it is the lock's first. */
    boolean addWaiter(LockName name) {
        int oldLength = byName.merge(name, 1, Integer::sum) - 1;
        if (oldLength == queuesLongerThan.size()) {
            queuesLongerThan.add(1);
        } else {
            queuesLongerThan.set(oldLength, queuesLongerThan.get(oldLength) + 1);
        }
        return oldLength == 0;
    }

    /** Removes a waiter from the count, and returns whether it was the lock's last. */
    boolean removeWaiter(LockName name) {
        int newLength = byName.merge(name, -1, Integer::sum);
        if (newLength == 0) {
            byName.remove(name);
        }
        int longerQueues = queuesLongerThan.get(newLength) - 1;
        if (longerQueues == 0) {
            queuesLongerThan.remove(/* index */ newLength);
        } else {
            queuesLongerThan.set(newLength, longerQueues);
        }
        return newLength == 0;
    }

    int longest() {
        return queuesLongerThan.size();
    }

    /** Returns the locks that have waiters. Their order differs between nodes. */
    Collection<LockName> awaitedLocks() {
        return byName.keySet();
    }
}
