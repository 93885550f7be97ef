package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** The owners that are blocked in an untimed wait (one without a timeout) for a lock. */
final class BlockedOwners {
    private record Wait(Owner owner, long number) implements Comparable<Wait> {
        @Override
        public int compareTo(Wait other) {
            int byOwner = owner.compareTo(other.owner);
            return byOwner == 0 ? Long.compare(number, other.number) : byOwner;
        }
    }

    private final TreeMap<Wait, Claim> waits = new TreeMap<>();

    /**
     * Records that a blocked owner is using a lock that its client has cached. Both the cached hold
     * and the owner's wait are identified by request number.
     */
    private record CachedHoldUse(SessionId session, long hold, long waitNumber) {
        static final Comparator<CachedHoldUse> ORDER =
                Comparator.comparing(CachedHoldUse::session)
                        .thenComparingLong(CachedHoldUse::hold)
                        .thenComparingLong(CachedHoldUse::waitNumber);
    }

    private final TreeMap<CachedHoldUse, Claim> waitsByCachedHold =
            new TreeMap<>(CachedHoldUse.ORDER);

    /**
     * The blocked owners that hold a lock. This set is small, because few of the waiters in a long
     * queue hold another lock.
     */
    private final TreeSet<Owner> blockedHolders = new TreeSet<>();

    void add(Claim claim) {
        if (claim.isUntimed()) {
            waits.put(new Wait(claim.owner(), claim.number()), claim);
            for (long hold : claim.cachedHoldsInUse()) {
                waitsByCachedHold.put(
                        new CachedHoldUse(claim.session(), hold, claim.number()), claim);
            }
        }
    }

    void remove(Claim claim) {
        if (claim.isUntimed()) {
            waits.remove(new Wait(claim.owner(), claim.number()));
            for (long hold : claim.cachedHoldsInUse()) {
                waitsByCachedHold.remove(new CachedHoldUse(claim.session(), hold, claim.number()));
            }
        }
    }

    /**
     * Updates whether the owner counts as a blocked holder. Must be called whenever an owner that
     * may be blocked begins or ends a wait or a hold.
     */
    void update(Owner owner, boolean holdsAnything) {
        if (holdsAnything && waitOf(owner) != null) {
            blockedHolders.add(owner);
        } else if (!blockedHolders.isEmpty()) {
            blockedHolders.remove(owner);
        }
    }

    /**
     * Returns the lock's holds whose owners are blocked, and possibly some whose owners are not.
     * The result is incomplete if the search runs out of steps. Scans the lock's holders or the
     * blocked holders of all locks, whichever are fewer.
     *
     * @param requester an owner that is about to be blocked, or null
     */
    List<Grant> holdsOfBlockedOwners(
            Lock lock, @Nullable Owner requester, WorkBudget.Search search) {
        List<Grant> holds = new ArrayList<>();
        if (requester != null && lock.kind() != LockMode.Kind.MUTEX) {
            holds.addAll(lock.grantsOf(requester));
        }
        // Reserve half of the steps for following the holders' waits.
        int maxSteps = Math.max(1, search.stepsLeft() / 2);
        if (lock.kind() == LockMode.Kind.MUTEX) {
            holds.addAll(lock.grants());
        } else if (lock.holdCount() <= blockedHolders.size()) {
            for (Grant hold : lock.grants(maxSteps)) {
                if (search.step() && !hold.claim().owner().equals(requester)) {
                    holds.add(hold);
                }
            }
        } else {
            Iterator<Owner> owners = blockedHolders.iterator();
            for (int scannedCount = 0;
                    scannedCount < maxSteps && owners.hasNext() && search.step();
                    scannedCount++) {
                Owner owner = owners.next();
                if (!owner.equals(requester)) {
                    holds.addAll(lock.grantsOf(owner));
                }
            }
        }
        return holds;
    }

    /**
     * Returns the untimed wait that blocks the holder, or null if there is none. For a cached hold,
     * the holder is the owner that is currently using the lock.
     */
    @Nullable Claim waitOfHolder(Grant hold) {
        return hold.mayBeUsedByOtherOwner()
                ? waitOfOwnerUsing(hold.claim())
                : waitOf(hold.claim().owner());
    }

    /** Returns the owner's untimed wait, or null if the owner is not blocked. */
    @Nullable Claim waitOf(Owner owner) {
        // Any older wait of this owner was abandoned, and its cancellation has not arrived yet.
        Map.Entry<Wait, Claim> last = waits.floorEntry(new Wait(owner, Long.MAX_VALUE));
        return last != null && last.getKey().owner().equals(owner) ? last.getValue() : null;
    }

    /** Returns the wait of the blocked owner that is using this cached hold, or null. */
    @Nullable Claim waitOfOwnerUsing(Claim hold) {
        Map.Entry<CachedHoldUse, Claim> last =
                waitsByCachedHold.floorEntry(
                        new CachedHoldUse(hold.session(), hold.number(), Long.MAX_VALUE));
        Claim wait = last == null ? null : waitOf(last.getValue().owner());
        return wait != null && wait.uses(hold) ? wait : null;
    }
}
