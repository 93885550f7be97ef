package io.raftlock.server.net;

import org.jspecify.annotations.Nullable;

/**
 * A session's current connection, and the {@linkplain io.raftlock.server.session.LeaderTime leader
 * time} of the session's last message. For use by any thread.
 */
final class SessionPresence {
    private volatile @Nullable ClientConnection connection;
    private volatile long lastHeardNanos;

    SessionPresence(ClientConnection connection, long lastHeardNanos) {
        this.connection = connection;
        this.lastHeardNanos = lastHeardNanos;
    }

    @Nullable ClientConnection connection() {
        return connection;
    }

    synchronized void connect(ClientConnection newConnection, long leaderNanos) {
        connection = newConnection;
        lastHeardNanos = leaderNanos;
    }

    synchronized void disconnect(ClientConnection oldConnection) {
        if (connection == oldConnection) {
            connection = null;
        }
    }

    /**
     * Records that the session sent a message on {@code sourceConnection}. Called on that
     * connection's event loop.
     *
     * <p>If the session has no connection, {@code sourceConnection} becomes its connection again.
     * This happens when a delayed attach has replaced {@code sourceConnection} with a connection
     * that then closed.
     */
    void messageReceived(ClientConnection sourceConnection, long leaderNanos) {
        lastHeardNanos = leaderNanos;
        if (connection == null) {
            connectIfDisconnected(sourceConnection);
        }
    }

    private synchronized void connectIfDisconnected(ClientConnection sourceConnection) {
        if (connection == null) {
            connection = sourceConnection;
        }
    }

    long lastHeardNanos() {
        return lastHeardNanos;
    }
}
