package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Finds the holds of one shared lock by token and by deadline. It belongs to the current version of
 * the lock alone: snapshots never read it, so it changes in place.
 */
final class HoldIndex {
    /**
     * A hold with its place among the holds of its lock.
     *
     * @param age lower for holds that were granted earlier
     */
    record Aged(Grant hold, long age) {
        /** Returns the deadline; the highest number if there is none. */
        private long endMillis() {
            return hold.hasDeadline() ? hold.deadlineMillis() : Long.MAX_VALUE;
        }
    }

    private static final Comparator<Aged> BY_DEADLINE =
            (one, other) -> {
                int byEnd = Long.compare(one.endMillis(), other.endMillis());
                return byEnd == 0 ? Long.compare(one.age, other.age) : byEnd;
            };

    private static final Comparator<Aged> BY_TOKEN =
            (one, other) -> {
                int byToken = Long.compare(one.hold.token(), other.hold.token());
                return byToken == 0 ? BY_DEADLINE.compare(one, other) : byToken;
            };

    private final TreeSet<Aged> byToken = new TreeSet<>(BY_TOKEN);
    private final TreeSet<Aged> byDeadline = new TreeSet<>(BY_DEADLINE);
    private long lastAge;

    /** Adds a hold, as the youngest or in the place of the one that it replaces. */
    Aged add(Grant hold, @Nullable Aged replaced) {
        if (replaced == null) {
            lastAge++;
        } else {
            remove(replaced);
        }
        Aged aged = new Aged(hold, replaced == null ? lastAge : replaced.age());
        byToken.add(aged);
        if (hold.hasDeadline()) {
            byDeadline.add(aged);
        }
        return aged;
    }

    void remove(Aged aged) {
        byToken.remove(aged);
        if (aged.hold().hasDeadline()) {
            byDeadline.remove(aged);
        }
    }

    /** Returns the hold that ends first, or null if none has a deadline. */
    @Nullable Grant firstToEnd() {
        return byDeadline.isEmpty() ? null : byDeadline.first().hold();
    }

    /**
     * Returns holds with this token that end by that time, the oldest first.
     *
     * @param most how many; those that end first are chosen
     */
    List<Grant> withToken(long token, long endMillis, int most) {
        if (byToken.isEmpty()) {
            return List.of();
        }
        Grant probe = new Grant(byToken.first().hold().claim(), token, Long.MIN_VALUE);
        List<Aged> found = new ArrayList<>();
        for (Aged next : byToken.tailSet(new Aged(probe, 0), true)) {
            if (found.size() == most
                    || next.hold().token() != token
                    || next.endMillis() > endMillis) {
                break;
            }
            found.add(next);
        }
        found.sort(Comparator.comparingLong(Aged::age));
        return found.stream().map(Aged::hold).toList();
    }
}
