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

    synchronized void disconnect(ClientConnection from) {
        if (connection == from) {
            connection = null;
        }
    }

    /**
     * Records that the session sent a message on {@code from}. Called on that connection's event
     * loop.
     *
     * <p>If the session has no connection, {@code from} becomes its connection again. This happens
     * when a delayed attach has replaced {@code from} with a connection that then closed.
     */
    void messageReceived(ClientConnection from, long leaderNanos) {
        lastHeardNanos = leaderNanos;
        if (connection == null) {
            connectIfDisconnected(from);
        }
    }

    private synchronized void connectIfDisconnected(ClientConnection from) {
        if (connection == null) {
            connection = from;
        }
    }

    long lastHeardNanos() {
        return lastHeardNanos;
    }
}
