package io.raftlock.server.net;

import org.jspecify.annotations.Nullable;

/**
 * A session's current connection, and the leader time of its last message. For use by any thread.
 */
final class SessionLine {
    private volatile @Nullable ClientConnection connection;
    private volatile long heardNanos;

    SessionLine(ClientConnection connection, long heardNanos) {
        this.connection = connection;
        this.heardNanos = heardNanos;
    }

    @Nullable ClientConnection connection() {
        return connection;
    }

    synchronized void connect(ClientConnection to, long leaderNanos) {
        connection = to;
        heardNanos = leaderNanos;
    }

    synchronized void disconnect(ClientConnection from) {
        if (connection == from) {
            connection = null;
        }
    }

    /**
     * Records a message from the session. Called on the event loop of a connection that is, or just
     * was, attached to it. If the session has no connection, it adopts this one: a delayed attach
     * may have replaced this connection with one that was closing.
     */
    void heard(ClientConnection from, long leaderNanos) {
        heardNanos = leaderNanos;
        if (connection == null) {
            takeOver(from);
        }
    }

    private synchronized void takeOver(ClientConnection from) {
        if (connection == null) {
            connection = from;
        }
    }

    long heardNanos() {
        return heardNanos;
    }
}
