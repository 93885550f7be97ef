package io.raftlock.server.net;

import java.util.LinkedHashSet;
import java.util.Set;

/** Connections with frames to flush. Owned by the apply thread. */
final class PendingFlushes {
    /**
     * The maximum number of connections that are flushed directly on the apply thread. Beyond this
     * number, it is faster to wake their event loops.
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
