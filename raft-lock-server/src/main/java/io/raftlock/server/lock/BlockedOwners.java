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

/** The owners that do nothing else until they have the lock that they wait for. */
final class BlockedOwners {
    private record Wait(Owner owner, long number) implements Comparable<Wait> {
        @Override
        public int compareTo(Wait other) {
            int byOwner = owner.compareTo(other.owner);
            return byOwner == 0 ? Long.compare(number, other.number) : byOwner;
        }
    }

    private final TreeMap<Wait, Claim> waits = new TreeMap<>();

    /** A cached hold, and the wait of the owner that uses it. */
    private record Use(SessionId session, long hold, long waitNumber) {
        static final Comparator<Use> ORDER =
                Comparator.comparing(Use::session)
                        .thenComparingLong(Use::hold)
                        .thenComparingLong(Use::waitNumber);
    }

    private final TreeMap<Use, Claim> uses = new TreeMap<>(Use.ORDER);

    /** Those that hold a lock. Crowds of waiters seldom do, so these are few. */
    private final TreeSet<Owner> holders = new TreeSet<>();

    void add(Claim claim) {
        if (claim.lock().terms().isUntimed()) {
            waits.put(new Wait(claim.owner(), claim.number()), claim);
            for (long hold : claim.lock().terms().inUse()) {
                uses.put(new Use(claim.session(), hold, claim.number()), claim);
            }
        }
    }

    void remove(Claim claim) {
        if (claim.lock().terms().isUntimed()) {
            waits.remove(new Wait(claim.owner(), claim.number()));
            for (long hold : claim.lock().terms().inUse()) {
                uses.remove(new Use(claim.session(), hold, claim.number()));
            }
        }
    }

    /** To be called when a wait or a hold of an owner has begun or ended, if it may be blocked. */
    void update(Owner owner, boolean holdsAnything) {
        if (holdsAnything && waitOf(owner) != null) {
            holders.add(owner);
        } else if (!holders.isEmpty()) {
            holders.remove(owner);
        }
    }

    /**
     * Returns holds of the lock among which are all of blocked owners, as far as the steps allow.
     * Looks at the lock's holders or at the blocked holders of any lock, whichever are fewer.
     *
     * @param asking an owner that is about to be blocked, or null
     */
    List<Grant> holdsOfWaiters(Lock lock, @Nullable Owner asking, WorkBudget.Search search) {
        List<Grant> found = new ArrayList<>();
        if (asking != null && lock.kind() != LockMode.Kind.MUTEX) {
            found.addAll(lock.grantsOf(asking));
        }
        // Half of the steps are kept for what the holders wait for.
        int most = Math.max(1, search.stepsLeft() / 2);
        if (lock.kind() == LockMode.Kind.MUTEX) {
            found.addAll(lock.grants());
        } else if (lock.holdCount() <= holders.size()) {
            for (Grant hold : lock.grants(most)) {
                if (search.step() && !hold.claim().owner().equals(asking)) {
                    found.add(hold);
                }
            }
        } else {
            Iterator<Owner> owners = holders.iterator();
            for (int at = 0; at < most && owners.hasNext() && search.step(); at++) {
                Owner owner = owners.next();
                if (!owner.equals(asking)) {
                    found.addAll(lock.grantsOf(owner));
                }
            }
        }
        return found;
    }

    /** Returns the wait of the owner that has the hold, or uses it if it is cached; or null. */
    @Nullable Claim waitOfHolder(Grant hold) {
        return hold.hasUnknownUser() ? userOf(hold.claim()) : waitOf(hold.claim().owner());
    }

    /** Returns what the owner waits for, or null if it may be doing something. */
    @Nullable Claim waitOf(Owner owner) {
        // An older wait of the same owner is one that it has given up: its cancel is not here yet.
        Map.Entry<Wait, Claim> last = waits.floorEntry(new Wait(owner, Long.MAX_VALUE));
        return last != null && last.getKey().owner().equals(owner) ? last.getValue() : null;
    }

    /**
     * Returns the wait of the owner that uses this cached hold, or null if none that waits does.
     */
    @Nullable Claim userOf(Claim hold) {
        Map.Entry<Use, Claim> last =
                uses.floorEntry(new Use(hold.session(), hold.number(), Long.MAX_VALUE));
        Claim wait = last == null ? null : waitOf(last.getValue().owner());
        return wait != null && wait.uses(hold) ? wait : null;
    }
}
