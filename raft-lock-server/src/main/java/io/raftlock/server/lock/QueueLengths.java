package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;

/** Which locks have waiters, and how long the longest queue is, without looking at all locks. */
final class QueueLengths {
    private final LinkedHashMap<LockName, Integer> byName = new LinkedHashMap<>();

    /** At each index, how many queues have more waiters than that. None is 0. */
    private final List<Integer> longerThan = new ArrayList<>();

    /** Returns whether it is the first waiter. */
    boolean joined(LockName name) {
        int before = byName.merge(name, 1, Integer::sum) - 1;
        if (before == longerThan.size()) {
            longerThan.add(1);
        } else {
            longerThan.set(before, longerThan.get(before) + 1);
        }
        return before == 0;
    }

    /** Returns whether it was the last waiter. */
    boolean left(LockName name) {
        int after = byName.merge(name, -1, Integer::sum);
        if (after == 0) {
            byName.remove(name);
        }
        int others = longerThan.get(after) - 1;
        if (others == 0) {
            longerThan.remove(after);
        } else {
            longerThan.set(after, others);
        }
        return after == 0;
    }

    int longest() {
        return longerThan.size();
    }

    /** Returns the locks that have waiters. Their order differs between nodes. */
    Collection<LockName> awaited() {
        return byName.keySet();
    }
}
