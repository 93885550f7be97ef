package io.raftlock.protocol;

import java.util.List;

/**
 * A lock in a list.
 *
 * @param holders the oldest first; some of them
 * @param holderCount how many there are
 * @param waiters in the order of the queue; some of them
 * @param waiterCount how many there are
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
