package io.raftlock.server.net;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSummary;
import io.raftlock.server.session.LastHeard;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The sessions connected to this node while it is the leader. For use by any thread. */
final class ConnectedSessions implements LastHeard {
    private final NodeClock clock;
    private final Map<SessionId, SessionLine> lines = new ConcurrentHashMap<>();

    ConnectedSessions(NodeClock clock) {
        this.clock = clock;
    }

    @Override
    public OptionalLong lastHeardNanos(SessionId session) {
        SessionLine line = lines.get(session);
        return line == null ? OptionalLong.empty() : OptionalLong.of(line.lastHeardNanos());
    }

    /** Attaches the session to the connection, replacing its previous connection. */
    SessionLine attach(SessionId session, ClientConnection connection) {
        long leaderNanos = clock.leaderNanos();
        return lines.compute(
                session,
                (id, line) -> {
                    if (line == null) {
                        return new SessionLine(connection, leaderNanos);
                    }
                    line.connect(connection, leaderNanos);
                    return line;
                });
    }

    /**
     * Returns whether the given {@link SessionLine} is still current. It is discarded when the
     * session ends or this node steps down.
     */
    boolean isOpen(SessionId session, SessionLine line) {
        return lines.get(session) == line;
    }

    /** Forgets a session that has ended. If it expired, its connection may be dead. */
    void ended(SessionId session, EndReason reason) {
        SessionLine line = lines.remove(session);
        ClientConnection connection = line == null ? null : line.connection();
        if (connection != null && reason == EndReason.SESSION_EXPIRED) {
            connection.sessionExpired(session);
        }
    }

    /**
     * Forgets all sessions when this node steps down. The next leader will receive their
     * keep-alives.
     */
    void clear() {
        lines.clear();
    }

    /** Returns how long the session has been silent, or {@link SessionSummary#NOT_HEARD}. */
    long silentMillis(SessionId session) {
        SessionLine line = lines.get(session);
        return line == null
                ? SessionSummary.NOT_HEARD
                : Math.max(
                        0,
                        TimeUnit.NANOSECONDS.toMillis(clock.leaderNanos() - line.lastHeardNanos()));
    }

    /** Returns the connection that gets the session's pushes, or null. */
    @Nullable ClientConnection connectionOf(SessionId session) {
        SessionLine line = lines.get(session);
        return line == null ? null : line.connection();
    }

    /** Adds a push for the next flush of the session's connection, if it has one. */
    void push(SessionId session, Response response, PendingFlushes flushes) {
        ClientConnection connection = connectionOf(session);
        if (connection != null) {
            connection.add(new ResponseFrame(ResponseFrame.PUSH, response));
            flushes.add(connection);
        }
    }

    /**
     * Queues a recall if the session has a connection whose protocol version supports recalls.
     *
     * @param flush flushes the connection, immediately or as part of a batch
     */
    void recall(SessionId session, Response.Recall recall, Consumer<ClientConnection> flush) {
        ClientConnection connection = connectionOf(session);
        if (connection != null && !OlderVersions.isVersion1(connection)) {
            connection.add(new ResponseFrame(ResponseFrame.PUSH, recall));
            flush.accept(connection);
        }
    }
}
