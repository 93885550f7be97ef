package io.raftlock.protocol;

import java.util.List;

/**
 * A lock in a listing.
 *
 * @param holders some or all holders, oldest first
 * @param holderCount the total number of holders
 * @param waiters some or all waiters, in queue order
 * @param waiterCount the total number of waiters
 */
public record LockSummary(
        LockName name,
        LockMode.Kind kind,
        List<LockParty> holders,
        int holderCount,
        List<LockParty> waiters,
        int waiterCount) {
    public LockSummary {
        holders = List.copyOf(holders);
        waiters = List.copyOf(waiters);
    }
}
