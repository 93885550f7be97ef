package io.raftlock.server.lock;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Indexes the waiters of one lock that request several permits, by permit count. Snapshots never
 * read this index, so it is modified in place.
 */
final class LargeRequests {
    /**
     * The sort key of a waiter.
     *
     * @param place the waiter's sequence number in the queue, which is lower for earlier waiters
     */
    private record Key(int permits, boolean isTimed, long place) {
        static final Comparator<Key> ORDER =
                Comparator.comparingInt(Key::permits)
                        .thenComparing(Key::isTimed)
                        .thenComparingLong(Key::place);

        static Key of(Claim claim, long place) {
            return new Key(claim.permits(), !claim.isUntimed(), place);
        }

        /**
         * Returns a key that sorts after all requests for {@code permits}, and before larger ones.
         */
        static Key upperBound(int permits) {
            return new Key(permits, true, Long.MAX_VALUE);
        }
    }

    private final TreeMap<Key, Claim> waiters = new TreeMap<>(Key.ORDER);

    void add(Claim claim, long place) {
        waiters.put(Key.of(claim, place), claim);
    }

    void remove(Claim claim, long place) {
        waiters.remove(Key.of(claim, place));
    }

    /** Returns the waiters that request more than {@code permits}. */
    List<Claim> waitingForMoreThan(int permits) {
        return List.copyOf(waiters.tailMap(Key.upperBound(permits)).values());
    }

    /**
     * Whether a waiter ahead of {@code place} has no timeout and requests more than {@code
     * permits}. Also returns false if the search exhausts its budget before it finds one.
     */
    boolean hasUntimedAbove(int permits, long place, WorkBudget.Search search) {
        Key next = waiters.higherKey(Key.upperBound(permits));
        while (next != null && search.step()) {
            if (!next.isTimed() && next.place() < place) {
                return true;
            }
            next = waiters.higherKey(Key.upperBound(next.permits()));
        }
        return false;
    }
}
