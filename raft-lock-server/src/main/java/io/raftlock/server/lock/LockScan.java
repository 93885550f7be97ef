package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Consecutive locks for one page of a list. No entry is applied while they are read, so that step
 * only copies what can change, into room that was made before. For use by one thread.
 */
public final class LockScan {
    /** About as many fit into an answer. */
    static final int MAX_LOCKS = 512;

    private final long after;
    private final Lock[] locks = new Lock[MAX_LOCKS];
    private final Grant[] oldestHolds = new Grant[MAX_LOCKS];
    private final ClientMetadata[] clients = new ClientMetadata[MAX_LOCKS];
    private final int[] holdCounts = new int[MAX_LOCKS];
    private final int[] waiterCounts = new int[MAX_LOCKS];
    private int count;

    /**
     * @param after what the scan before has returned for the same state machine, or 0
     */
    public LockScan(long after) {
        this.after = after;
    }

    void read(Locks all, Sessions sessions) {
        count = all.copyAfter(after, locks);
        for (int at = 0; at < count; at++) {
            holdCounts[at] = locks[at].holdCount();
            waiterCounts[at] = locks[at].waiterCount();
            Grant hold = locks[at].oldestGrant();
            if (hold != null) {
                oldestHolds[at] = hold;
                clients[at] = sessions.client(hold.claim().session());
            }
        }
    }

    /**
     * Offers the locks that were read, the oldest first, until the page takes no more. Does not
     * touch the state.
     *
     * @return where to go on, or empty at the end
     */
    public OptionalLong offer(Predicate<LockName> isWanted, Predicate<LockSummary> page) {
        long last = after;
        for (int at = 0; at < count; at++) {
            if (isWanted.test(locks[at].name()) && !page.test(summary(at))) {
                return OptionalLong.of(last);
            }
            last = locks[at].sequence();
        }
        return count < MAX_LOCKS ? OptionalLong.empty() : OptionalLong.of(last);
    }

    private LockSummary summary(int at) {
        List<LockParty> holder =
                holdCounts[at] == 0
                        ? List.of()
                        : List.of(Inventory.party(oldestHolds[at], clients[at]));
        return new LockSummary(
                locks[at].name(),
                locks[at].kind(),
                holder,
                holdCounts[at],
                List.of(),
                waiterCounts[at]);
    }
}
