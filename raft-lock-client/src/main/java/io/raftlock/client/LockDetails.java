package io.raftlock.client;

import java.util.List;

/**
 * Who held a lock and who waited for it at the moment the cluster was asked.
 *
 * @param name of the lock
 * @param permits how many the lock has; 1 for an ordinary lock
 * @param holders the one that has had the lock for longest first; at least the first twenty or so
 * @param holderCount how many there were
 * @param waiters in the order of the queue; at least the first twenty or so
 * @param waiterCount how many there were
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
     * Returns how a holder has the lock, or a waiter wants it. Of a read-write lock, readers are
     * {@link HoldMode#SHARED} and writers {@link HoldMode#EXCLUSIVE}.
     *
     * @param user one of {@link #holders} or {@link #waiters}
     */
    public HoldMode modeOf(LockUser user) {
        // A closed latch has no permits, and admits all its waiters when it opens.
        return permits > 0 && user.permits() >= permits ? HoldMode.EXCLUSIVE : HoldMode.SHARED;
    }
}
