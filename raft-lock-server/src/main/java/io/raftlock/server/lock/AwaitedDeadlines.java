package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The earliest hold deadline of each lock that has waiters. The leader expires these holds first,
 * so that a mass expiry delays no waiter.
 */
final class AwaitedDeadlines {
    private record Due(long atMillis, Command.ExpireHold expiry) {
        static final Comparator<Due> ORDER =
                Comparator.comparingLong(Due::atMillis).thenComparing(due -> due.expiry.name());
    }

    private final TreeSet<Due> inOrder = new TreeSet<>(Due.ORDER);
    private final TreeMap<LockName, Due> byName = new TreeMap<>();

    void changed(Lock lock) {
        remove(lock.name());
        Grant first = lock.waiterCount() == 0 ? null : lock.firstExpired(Long.MAX_VALUE);
        if (first != null) {
            Due due =
                    new Due(
                            first.deadlineMillis(),
                            new Command.ExpireHold(lock.name(), first.token()));
            byName.put(lock.name(), due);
            inOrder.add(due);
        }
    }

    void remove(LockName name) {
        Due due = byName.remove(name);
        if (due != null) {
            inOrder.remove(due);
        }
    }

    Stream<Command.ExpireHold> overdue(long clockMillis) {
        return inOrder.stream().takeWhile(due -> due.atMillis <= clockMillis).map(Due::expiry);
    }
}
