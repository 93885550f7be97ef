package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import java.util.List;
import java.util.TreeSet;

/** The holds that end at a deadline, the earliest first. */
final class HoldDeadlines {
    /** The deadline of one hold. The token is not unique: holds granted together share it. */
    private record Deadline(long atMillis, long token, Claim claim) {
        LockName name() {
            return claim.name();
        }
    }

    private final TreeSet<Deadline> deadlines = new TreeSet<>(HoldDeadlines::compare);

    private static int compare(Deadline one, Deadline other) {
        int order = Long.compare(one.atMillis, other.atMillis);
        order = order == 0 ? Long.compare(one.token, other.token) : order;
        order = order == 0 ? Claim.ORDER.compare(one.claim, other.claim) : order;
        // All reservations have the same session and request number, so break ties by lock name.
        return order == 0 ? one.name().compareTo(other.name()) : order;
    }

    boolean isEmpty() {
        return deadlines.isEmpty();
    }

    boolean hasOverdue(long clockMillis) {
        return !deadlines.isEmpty() && deadlines.first().atMillis() <= clockMillis;
    }

    void add(Grant grant) {
        if (grant.hasDeadline()) {
            deadlines.add(deadline(grant));
        }
    }

    void remove(Grant grant) {
        if (grant.hasDeadline()) {
            Invariant.check(deadlines.remove(deadline(grant)), "a hold's deadline must be indexed");
        }
    }

    /** Returns up to {@code limit} commands that expire overdue holds, earliest deadline first. */
    List<Command.ExpireHold> overdueExpiries(long clockMillis, int limit) {
        return deadlines.stream()
                .takeWhile(deadline -> deadline.atMillis() <= clockMillis)
                // Limit before distinct() to bound the work: many holds can share a token.
                .limit(limit)
                .map(deadline -> new Command.ExpireHold(deadline.name(), deadline.token()))
                .distinct()
                .toList();
    }

    private static Deadline deadline(Grant grant) {
        return new Deadline(grant.deadlineMillis(), grant.token(), grant.claim());
    }
}
