package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Indexes the holds of one shared lock by token and by deadline. Only the current version of the
 * lock uses it, never a snapshot, so it is modified in place.
 */
final class HoldIndex {
    /**
     * A hold with its position in the lock's grant order.
     *
     * @param sequence lower for holds that were granted earlier
     */
    record Sequenced(Grant hold, long sequence) {
        /** Returns the deadline, or {@link Long#MAX_VALUE} if there is none. */
        private long endMillis() {
            return hold.hasDeadline() ? hold.deadlineMillis() : Long.MAX_VALUE;
        }
    }

    private static final Comparator<Sequenced> BY_DEADLINE =
            (one, other) -> {
                int byEnd = Long.compare(one.endMillis(), other.endMillis());
                return byEnd == 0 ? Long.compare(one.sequence, other.sequence) : byEnd;
            };

    private static final Comparator<Sequenced> BY_TOKEN =
            (one, other) -> {
                int byToken = Long.compare(one.hold.token(), other.hold.token());
                return byToken == 0 ? BY_DEADLINE.compare(one, other) : byToken;
            };

    private final TreeSet<Sequenced> byToken = new TreeSet<>(BY_TOKEN);
    private final TreeSet<Sequenced> byDeadline = new TreeSet<>(BY_DEADLINE);
    private long lastSequence;

    /** Adds a hold as the newest, or at the position of the one that it replaces. */
    Sequenced add(Grant hold, @Nullable Sequenced replaced) {
        if (replaced == null) {
            lastSequence++;
        } else {
            remove(replaced);
        }
        Sequenced sequenced =
                new Sequenced(hold, replaced == null ? lastSequence : replaced.sequence());
        byToken.add(sequenced);
        if (hold.hasDeadline()) {
            byDeadline.add(sequenced);
        }
        return sequenced;
    }

    void remove(Sequenced sequenced) {
        byToken.remove(sequenced);
        if (sequenced.hold().hasDeadline()) {
            byDeadline.remove(sequenced);
        }
    }

    /** Returns the hold that ends first, or null if none has a deadline. */
    @Nullable Grant firstToEnd() {
        return byDeadline.isEmpty() ? null : byDeadline.first().hold();
    }

    /**
     * Returns holds with this token that end by {@code endMillis}, oldest first.
     *
     * @param maxCount the maximum number of holds; those that end first are chosen
     */
    List<Grant> withToken(long token, long endMillis, int maxCount) {
        if (byToken.isEmpty()) {
            return List.of();
        }
        Grant probe = new Grant(byToken.first().hold().claim(), token, Long.MIN_VALUE);
        List<Sequenced> matches = new ArrayList<>();
        for (Sequenced candidate : byToken.tailSet(new Sequenced(probe, 0), true)) {
            if (matches.size() == maxCount
                    || candidate.hold().token() != token
                    || candidate.endMillis() > endMillis) {
                break;
            }
            matches.add(candidate);
        }
        matches.sort(Comparator.comparingLong(Sequenced::sequence));
        return matches.stream().map(Sequenced::hold).toList();
    }
}
