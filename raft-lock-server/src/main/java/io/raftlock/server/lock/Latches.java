package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/**
 * The latches that have been counted down, oldest first. They belong to no session, and open ones
 * (those that have reached zero) are kept so that late arrivals do not wait.
 */
final class Latches {
    private record Sequenced(LatchRecord latch, long sequence) {}

    private final LinkedHashMap<LockName, Sequenced> byName = new LinkedHashMap<>();
    private final EvictionOrder evictionOrder = new EvictionOrder();
    private final int capacity;
    private final TableShares closedShares;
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
        closedShares = new TableShares(capacity);
    }

    boolean has(LockName name) {
        return !byName.isEmpty() && byName.containsKey(name);
    }

    @Nullable LatchRecord find(LockName name) {
        Sequenced entry = byName.get(name);
        return entry == null ? null : entry.latch();
    }

    boolean isOpen(LockName name) {
        LatchRecord latch = find(name);
        return latch != null && latch.isOpen();
    }

    /**
     * Whether the client may add a closed latch. These are limited because they cannot be evicted.
     */
    boolean hasShareFor(String client) {
        return closedShares.hasRoomFor(client);
    }

    /**
     * Makes room for a new latch, by evicting an open one if need be. Returns false if it cannot.
     */
    boolean makeRoom() {
        if (byName.size() < capacity) {
            return true;
        }
        LockName victim = evictionOrder.next();
        if (victim != null) {
            remove(victim);
        }
        return victim != null;
    }

    /** Adds a latch as the newest, or replaces one in its place. */
    void put(LatchRecord latch) {
        Sequenced oldEntry = byName.get(latch.name());
        if (oldEntry == null) {
            lastSequence++;
        } else {
            unindex(oldEntry);
        }
        byName.put(
                latch.name(),
                new Sequenced(latch, oldEntry == null ? lastSequence : oldEntry.sequence()));
        index.add(latch.toEntry());
        closedShares.add(latch.client(), latch.isOpen() ? 0 : 1);
        pinChanged(latch.name());
    }

    void remove(LockName name) {
        Sequenced removed = byName.remove(name);
        if (removed != null) {
            unindex(removed);
        }
    }

    private void unindex(Sequenced entry) {
        LatchRecord latch = entry.latch();
        index.remove(latch.toEntry());
        closedShares.add(latch.client(), latch.isOpen() ? 0 : -1);
        evictionOrder.set(latch, entry.sequence(), false);
    }

    /** Must be called whenever a latch may have become pinned or unpinned. */
    void pinChanged(LockName name) {
        Sequenced entry = byName.get(name);
        if (entry != null && entry.latch().isOpen()) {
            evictionOrder.set(entry.latch(), entry.sequence(), !isPinned.test(name));
        }
    }

    List<LatchRecord> snapshot() {
        return byName.values().stream().map(Sequenced::latch).toList();
    }
}
