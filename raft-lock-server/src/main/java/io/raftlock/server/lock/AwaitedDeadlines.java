package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The earliest hold deadline of each lock that has waiters. The leader expires these holds first,
 * so that waiters are not delayed when many other holds expire at once.
 */
final class AwaitedDeadlines {
    private record Deadline(long atMillis, Command.ExpireHold expiry) {
        static final Comparator<Deadline> ORDER =
                Comparator.comparingLong(Deadline::atMillis)
                        .thenComparing(due -> due.expiry.name());
    }

    private final TreeSet<Deadline> inOrder = new TreeSet<>(Deadline.ORDER);
    private final TreeMap<LockName, Deadline> byName = new TreeMap<>();

    /** Updates the lock's entry after a change to its holds or waiters. */
    void update(Lock lock) {
        remove(lock.name());
        // Every deadline has passed at Long.MAX_VALUE, so this finds the earliest one.
        Grant earliestHold = lock.waiterCount() == 0 ? null : lock.firstExpired(Long.MAX_VALUE);
        if (earliestHold != null) {
            Deadline due =
                    new Deadline(
                            earliestHold.deadlineMillis(),
                            new Command.ExpireHold(lock.name(), earliestHold.token()));
            byName.put(lock.name(), due);
            inOrder.add(due);
        }
    }

    void remove(LockName name) {
        Deadline due = byName.remove(name);
        if (due != null) {
            inOrder.remove(due);
        }
    }

    Stream<Command.ExpireHold> overdueExpiries(long clockMillis) {
        return inOrder.stream().takeWhile(due -> due.atMillis <= clockMillis).map(Deadline::expiry);
    }
}
