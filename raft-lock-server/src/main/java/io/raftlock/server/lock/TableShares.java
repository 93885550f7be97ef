package io.raftlock.server.lock;

import java.util.LinkedHashMap;

/** How much of a bounded table each client has taken, so that no client can take all of it. */
final class TableShares {
    /** A table is nearly full when its size divided by this is left. */
    private static final int RESERVE_DIVISOR = 10;

    private final int capacity;
    private final LinkedHashMap<String, Integer> byClient = new LinkedHashMap<>();
    private int total;

    TableShares(int capacity) {
        this.capacity = capacity;
    }

    void add(String client, int more) {
        total += more;
        byClient.merge(
                client, more, (before, added) -> before + added == 0 ? null : before + added);
    }

    /** In a table that is nearly full, a client may have as many entries as there is room left. */
    boolean hasRoomFor(String client) {
        int room = capacity - total;
        return room > capacity / RESERVE_DIVISOR || byClient.getOrDefault(client, 0) < room;
    }
}
