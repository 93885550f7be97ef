package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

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
