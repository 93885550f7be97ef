package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * Tracks whether an owner within a session holds any lock. Owned by the state machine.
 *
 * <p>Lookups happen only when a request has to wait, whereas an index has to be updated on every
 * grant and release. Lookups therefore scan the holds, and an index is kept only while the session
 * has many holds.
 */
final class HoldsByOwner {
    private static final int MAX_SCANNED = 128;
    private static final Comparator<Claim> ORDER =
            (one, other) -> {
                int byOwner = Long.compare(one.lock().owner(), other.lock().owner());
                return byOwner == 0 ? Long.compare(one.number(), other.number()) : byOwner;
            };

    private final Collection<Claim> holds;
    private @Nullable TreeSet<Claim> index;

    /**
     * Wraps a session's live collection of holds. The session must call {@link #added} or {@link
     * #removed} after each change.
     */
    HoldsByOwner(Collection<Claim> holds) {
        this.holds = holds;
    }

    void added(Claim hold) {
        if (index != null) {
            index.add(hold);
        } else if (holds.size() > MAX_SCANNED) {
            index = new TreeSet<>(ORDER);
            index.addAll(holds);
        }
    }

    void removed(Claim hold) {
        if (holds.size() <= MAX_SCANNED / 2) {
            index = null;
        } else if (index != null) {
            index.remove(hold);
        }
    }

    /** Whether the claim's owner holds any lock. */
    boolean hasAny(Claim claim) {
        long owner = claim.lock().owner();
        if (index != null) {
            Claim last = index.floor(new Claim(claim.session(), Long.MAX_VALUE, claim.lock()));
            return last != null && last.lock().owner() == owner;
        }
        for (Claim hold : holds) {
            if (hold.lock().owner() == owner) {
                return true;
            }
        }
        return false;
    }
}
