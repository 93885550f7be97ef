package io.raftlock.client;

import java.util.List;

/**
 * The holders and waiters of a lock at the time of the query.
 *
 * @param name the name of the lock
 * @param permits the number of permits that the lock has; 1 for an ordinary lock
 * @param holders the holders, oldest first; includes at least the first twenty or so
 * @param holderCount the total number of holders
 * @param waiters the waiters, in queue order; includes at least the first twenty or so
 * @param waiterCount the total number of waiters
 */
public record LockDetails(
        String name,
        int permits,
        List<LockUser> holders,
        int holderCount,
        List<LockUser> waiters,
        int waiterCount) {

    /** Makes the lists unmodifiable. */
    public LockDetails {
        holders = List.copyOf(holders);
        waiters = List.copyOf(waiters);
    }

    /**
     * Returns the mode in which a holder holds the lock, or a waiter has requested it. For a
     * read-write lock, readers are {@link HoldMode#SHARED} and writers {@link HoldMode#EXCLUSIVE}.
     *
     * @param user one of {@link #holders} or {@link #waiters}
     */
    public HoldMode modeOf(LockUser user) {
        // A closed latch has no permits, and admits all its waiters when it opens.
        return permits > 0 && user.permits() >= permits ? HoldMode.EXCLUSIVE : HoldMode.SHARED;
    }
}
