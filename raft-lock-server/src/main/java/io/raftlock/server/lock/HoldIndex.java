package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Indexes the holds of one shared lock by token and by deadline. Snapshots never read this index,
 * so it is modified in place.
 */
final class HoldIndex {
    /**
     * A hold with its position in the lock's grant order.
     *
     * @param sequence lower for holds that were granted earlier
     */
    record SequencedHold(Grant hold, long sequence) {
        /** Returns the deadline, or {@link Long#MAX_VALUE} if there is none. */
        private long endMillis() {
            return hold.hasDeadline() ? hold.deadlineMillis() : Long.MAX_VALUE;
        }
    }

    private static final Comparator<SequencedHold> BY_DEADLINE =
            (one, other) -> {
                int byEnd = Long.compare(one.endMillis(), other.endMillis());
                return byEnd == 0 ? Long.compare(one.sequence, other.sequence) : byEnd;
            };

    private static final Comparator<SequencedHold> BY_TOKEN =
            (one, other) -> {
                int byToken = Long.compare(one.hold.token(), other.hold.token());
                return byToken == 0 ? BY_DEADLINE.compare(one, other) : byToken;
            };

    private final TreeSet<SequencedHold> byToken = new TreeSet<>(BY_TOKEN);
    private final TreeSet<SequencedHold> byDeadline = new TreeSet<>(BY_DEADLINE);
    private long lastSequence;

    /**
     * Adds a hold, and returns its entry. The hold replaces {@code oldEntry} and takes its place in
     * the grant order, or comes last if {@code oldEntry} is null.
     */
    SequencedHold add(Grant hold, @Nullable SequencedHold oldEntry) {
        if (oldEntry == null) {
            lastSequence++;
        } else {
            remove(oldEntry);
        }
        SequencedHold entry =
                new SequencedHold(hold, oldEntry == null ? lastSequence : oldEntry.sequence());
        byToken.add(entry);
        if (hold.hasDeadline()) {
            byDeadline.add(entry);
        }
        return entry;
    }

    void remove(SequencedHold entry) {
        byToken.remove(entry);
        if (entry.hold().hasDeadline()) {
            byDeadline.remove(entry);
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
        List<SequencedHold> matches = new ArrayList<>();
        for (SequencedHold candidate : byToken.tailSet(new SequencedHold(probe, 0), true)) {
            if (matches.size() == maxCount
                    || candidate.hold().token() != token
                    || candidate.endMillis() > endMillis) {
                break;
            }
            matches.add(candidate);
        }
        matches.sort(Comparator.comparingLong(SequencedHold::sequence));
        return matches.stream().map(SequencedHold::hold).toList();
    }
}
