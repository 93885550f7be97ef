package io.raftlock.chaos.ledger;

import io.raftlock.server.lock.Capacity;

import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The stretches of the log in which a waiter may fit and still wait. One begins only when an entry
 * has granted and expired as many claims as it may, and ends when later entries have caught up.
 */
public final class Deferrals {
    /** The position at which each stretch ends, by the one at which it begins. */
    private final NavigableMap<Long, Long> stretches = new TreeMap<>();

    private int changes;

    void beginEntry() {
        changes = 0;
    }

    /** Counts the grant of a waiter or the expiry of a hold. */
    void changed(int lockCount, long position) {
        changes += lockCount;
        if (changes >= Capacity.STANDARD.changesPerEntry() && !isOpen()) {
            stretches.put(position, LoggedHold.NOT_ENDED);
        }
    }

    boolean isOpen() {
        return !stretches.isEmpty() && stretches.lastEntry().getValue() == LoggedHold.NOT_ENDED;
    }

    void caughtUp(long position) {
        stretches.put(stretches.lastKey(), position);
    }

    /** Returns the position by which a waiter that fits at this one must have been granted. */
    public long dueAt(long position) {
        Map.Entry<Long, Long> stretch = stretches.floorEntry(position);
        return stretch == null ? position : Math.max(position, stretch.getValue());
    }

    /** Returns the positions at which deferred grants are due. */
    public Collection<Long> ends() {
        return stretches.values();
    }
}
