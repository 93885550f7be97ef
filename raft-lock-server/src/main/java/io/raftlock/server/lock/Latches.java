package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/**
 * The latches that have been counted down, oldest first. They belong to no session, and open ones
 * are kept so that late arrivals do not wait.
 */
final class Latches {
    private record Sequenced(LatchRecord latch, long sequence) {}

    private final LinkedHashMap<LockName, Sequenced> byName = new LinkedHashMap<>();
    private final EvictionOrder evictable = new EvictionOrder();
    private final int capacity;
    private final TableShares closed;
    private final StoredIndex index;
    private final Predicate<LockName> isPinned;
    private long lastSequence;

    /**
     * Creates an empty table.
     *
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
        Sequenced kept = byName.get(name);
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

    /** Adds a latch as the newest, or replaces one in its place. */
    void put(LatchRecord latch) {
        Sequenced before = byName.get(latch.name());
        if (before == null) {
            lastSequence++;
        } else {
            unindex(before);
        }
        byName.put(
                latch.name(),
                new Sequenced(latch, before == null ? lastSequence : before.sequence()));
        index.add(latch.toEntry());
        closed.add(latch.client(), latch.isOpen() ? 0 : 1);
        pinChanged(latch.name());
    }

    void remove(LockName name) {
        Sequenced removed = byName.remove(name);
        if (removed != null) {
            unindex(removed);
        }
    }

    private void unindex(Sequenced kept) {
        LatchRecord latch = kept.latch();
        index.remove(latch.toEntry());
        closed.add(latch.client(), latch.isOpen() ? 0 : -1);
        evictable.set(latch, kept.sequence(), false);
    }

    /** Must be called whenever a latch may have become pinned or unpinned. */
    void pinChanged(LockName name) {
        Sequenced kept = byName.get(name);
        if (kept != null && kept.latch().isOpen()) {
            evictable.set(kept.latch(), kept.sequence(), !isPinned.test(name));
        }
    }

    List<LatchRecord> snapshot() {
        return byName.values().stream().map(Sequenced::latch).toList();
    }
}
