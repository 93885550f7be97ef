package io.raftlock.server.net;

import org.jspecify.annotations.Nullable;

/**
 * A session's current connection, and the {@linkplain io.raftlock.server.session.LeaderTime leader
 * time} of the session's last message. For use by any thread.
 */
final class SessionLine {
    private volatile @Nullable ClientConnection connection;
    private volatile long lastHeardNanos;

    SessionLine(ClientConnection connection, long lastHeardNanos) {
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
     * Records a message from the session. Called on the event loop of a connection that is, or just
     * was, attached to the session. A session without a connection adopts {@code from}, because a
     * delayed attach may have replaced {@code from} with a connection that was closing.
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
