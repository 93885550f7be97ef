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
    private record SequencedLatch(LatchRecord latch, long sequence) {}

    private final LinkedHashMap<LockName, SequencedLatch> byName = new LinkedHashMap<>();
    private final EvictionOrder evictionOrder = new EvictionOrder();
    private final int capacity;
    private final TableShares closedLatchShares;
    private final StoredIndex index;
    private final Predicate<LockName> isPinned;
    private long lastSequence;

    /**
     * Creates an empty table.
     *
     * @param isPinned whether an open latch must not be evicted; see {@link #updateEvictability}
     */
    Latches(int capacity, StoredIndex index, Predicate<LockName> isPinned) {
        this.capacity = capacity;
        this.index = index;
        this.isPinned = isPinned;
        closedLatchShares = new TableShares(capacity);
    }

    boolean has(LockName name) {
        return !byName.isEmpty() && byName.containsKey(name);
    }

    @Nullable LatchRecord find(LockName name) {
        SequencedLatch entry = byName.get(name);
        return entry == null ? null : entry.latch();
    }

    boolean isOpen(LockName name) {
        LatchRecord latch = find(name);
        return latch != null && latch.isOpen();
    }

    /**
     * Whether the client may add a closed latch (one that has not reached zero). Each client's
     * share of closed latches is limited, because they cannot be evicted.
     */
    boolean hasShareFor(String client) {
        return closedLatchShares.hasRoomFor(client);
    }

    /**
     * Makes room for a new latch, by evicting an open one if need be. Returns false if it cannot.
     */
    boolean makeRoom() {
        if (byName.size() < capacity) {
            return true;
        }
        LockName victim = evictionOrder.nextVictim();
        if (victim != null) {
            remove(victim);
        }
        return victim != null;
    }

    /**
     * Adds a latch as the newest, or replaces the latch of the same name without changing the
     * order.
     */
    void put(LatchRecord latch) {
        SequencedLatch oldEntry = byName.get(latch.name());
        if (oldEntry == null) {
            lastSequence++;
        } else {
            unindex(oldEntry);
        }
        byName.put(
                latch.name(),
                new SequencedLatch(latch, oldEntry == null ? lastSequence : oldEntry.sequence()));
        index.add(latch.toEntry());
        closedLatchShares.add(latch.client(), latch.isOpen() ? 0 : 1);
        updateEvictability(latch.name());
    }

    void remove(LockName name) {
        SequencedLatch removed = byName.remove(name);
        if (removed != null) {
            unindex(removed);
        }
    }

    private void unindex(SequencedLatch entry) {
        LatchRecord latch = entry.latch();
        index.remove(latch.toEntry());
        closedLatchShares.add(latch.client(), latch.isOpen() ? 0 : -1);
        evictionOrder.setEvictable(latch, entry.sequence(), false);
    }

    /**
     * Re-evaluates whether the latch may be evicted. Must be called whenever the result of {@link
     * #isPinned} may have changed.
     */
    void updateEvictability(LockName name) {
        SequencedLatch entry = byName.get(name);
        if (entry != null && entry.latch().isOpen()) {
            evictionOrder.setEvictable(entry.latch(), entry.sequence(), !isPinned.test(name));
        }
    }

    List<LatchRecord> snapshot() {
        return byName.values().stream().map(SequencedLatch::latch).toList();
    }
}
