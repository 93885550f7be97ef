package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/**
 * The latches that have been counted down, the oldest first. They belong to no session, and open
 * ones are kept so that those who come late do not wait.
 */
final class Latches {
    private record Aged(LatchRecord latch, long age) {}

    private final LinkedHashMap<LockName, Aged> byName = new LinkedHashMap<>();
    private final EvictionOrder evictable = new EvictionOrder();
    private final int capacity;
    private final TableShares closed;
    private final StoredIndex index;
    private final Predicate<LockName> isPinned;
    private long lastAge;

    /**
     * @param isPinned whether an open latch must not be evicted; see {@link #pinChanged}
     */
    Latches(int capacity, StoredIndex index, Predicate<LockName> isPinned) {
        this.capacity = capacity;
        this.index = index;
        this.isPinned = isPinned;
        closed = new TableShares(capacity);
    }

    boolean has(LockName name) {
        return !byName.isEmpty() && byName.containsKey(name);
    }

    @Nullable LatchRecord find(LockName name) {
        Aged kept = byName.get(name);
        return kept == null ? null : kept.latch();
    }

    boolean isOpen(LockName name) {
        LatchRecord latch = find(name);
        return latch != null && latch.isOpen();
    }

    /** Whether the client may have another latch that is closed, and so cannot be evicted. */
    boolean hasShareFor(String client) {
        return closed.hasRoomFor(client);
    }

    /**
     * Makes room for a new latch, by evicting an open one if need be. Returns false if it cannot.
     */
    boolean makeRoom() {
        if (byName.size() < capacity) {
            return true;
        }
        LockName evicted = evictable.next();
        if (evicted != null) {
            remove(evicted);
        }
        return evicted != null;
    }

    /** Adds a latch as the youngest, or replaces one in its place. */
    void put(LatchRecord latch) {
        Aged before = byName.get(latch.name());
        if (before == null) {
            lastAge++;
        } else {
            unindex(before);
        }
        byName.put(latch.name(), new Aged(latch, before == null ? lastAge : before.age()));
        index.add(latch.toEntry());
        closed.add(latch.client(), latch.isOpen() ? 0 : 1);
        pinChanged(latch.name());
    }

    void remove(LockName name) {
        Aged removed = byName.remove(name);
        if (removed != null) {
            unindex(removed);
        }
    }

    private void unindex(Aged kept) {
        LatchRecord latch = kept.latch();
        index.remove(latch.toEntry());
        closed.add(latch.client(), latch.isOpen() ? 0 : -1);
        evictable.set(latch, kept.age(), false);
    }

    /** To be called whenever a latch may have become pinned or unpinned. */
    void pinChanged(LockName name) {
        Aged kept = byName.get(name);
        if (kept != null && kept.latch().isOpen()) {
            evictable.set(kept.latch(), kept.age(), !isPinned.test(name));
        }
    }

    List<LatchRecord> snapshot() {
        return byName.values().stream().map(Aged::latch).toList();
    }
}
