package io.raftlock.server.lock;

import java.util.LinkedHashMap;

/**
 * Tracks how much of a bounded table each client has taken, so that no client can take all of it.
 */
final class TableShares {
    /** A table is nearly full once at most {@code capacity / RESERVE_DIVISOR} slots are free. */
    private static final int RESERVE_DIVISOR = 10;

    private final int capacity;
    private final LinkedHashMap<String, Integer> byClient = new LinkedHashMap<>();
    private int total;

    TableShares(int capacity) {
        this.capacity = capacity;
    }

    void add(String client, int delta) {
        if (delta == 0) {
            return; // Otherwise merge() could insert a zero count that is never removed.
        }
        total += delta;
        byClient.merge(
                client, delta, (before, added) -> before + added == 0 ? null : before + added);
    }

    /**
     * Whether the client may add an entry. In a nearly full table, the client must have fewer
     * entries than there are free slots.
     */
    boolean hasRoomFor(String client) {
        int freeSlots = capacity - total;
        return freeSlots > capacity / RESERVE_DIVISOR
                || byClient.getOrDefault(client, 0) < freeSlots;
    }
}
