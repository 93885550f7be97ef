package io.raftlock.server.net;

import org.jspecify.annotations.Nullable;

/**
 * A session's current connection, and the {@linkplain io.raftlock.server.session.LeaderTime leader
 * time} of the session's last message. For use by any thread.
 */
final class SessionPresence {
    private volatile @Nullable ClientConnection connection;
    private volatile long lastHeardNanos;

    /**
     * See {@link io.raftlock.protocol.Request.KeepAlive#isCaughtUp}. Holds for the rest of the
     * term.
     */
    volatile boolean isCaughtUp;

    /** The number of the client's latest move that has attached the session. */
    private long move;

    SessionPresence(ClientConnection connection, long lastHeardNanos) {
        move = connection.move();
        this.connection = connection;
        this.lastHeardNanos = lastHeardNanos;
    }

    @Nullable ClientConnection connection() {
        return connection;
    }

    /** Whether the client has since moved on from that connection, and attached another. */
    synchronized boolean hasLeft(ClientConnection other) {
        return other.move() != 0 && other.move() < move;
    }

    /** Makes the connection the session's, unless the client {@linkplain #hasLeft has left} it. */
    synchronized void connect(ClientConnection newConnection, long leaderNanos) {
        if (!hasLeft(newConnection)) {
            connection = newConnection;
            move = Math.max(move, newConnection.move());
        }
        // The answer to OpenSession promises a whole TTL, on any connection.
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
