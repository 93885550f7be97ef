package io.raftlock.server.net;

import java.util.LinkedHashSet;
import java.util.Set;

/** Connections with frames to flush. Owned by the apply thread. */
final class PendingFlushes {
    /**
     * The most connections that the apply thread writes to itself. For more, waking their event
     * loops is quicker.
     */
    private static final int MAX_INLINE_FLUSHES = 8;

    private final Set<ClientConnection> connections = new LinkedHashSet<>();

    void add(ClientConnection connection) {
        connections.add(connection);
    }

    void flushAll() {
        if (connections.size() <= MAX_INLINE_FLUSHES) {
            connections.forEach(ClientConnection::flushNow);
        } else {
            connections.forEach(ClientConnection::flush);
        }
        connections.clear();
    }
}
