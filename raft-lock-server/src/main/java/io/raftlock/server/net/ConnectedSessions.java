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

/** The sessions connected to this node while it is the leader. For use by any thread. */
final class ConnectedSessions implements LastHeard {
    private final NodeClock clock;
    private final Map<SessionId, SessionPresence> presences = new ConcurrentHashMap<>();

    ConnectedSessions(NodeClock clock) {
        this.clock = clock;
    }

    @Override
    public OptionalLong lastHeardNanos(SessionId session) {
        SessionPresence presence = presences.get(session);
        return presence == null ? OptionalLong.empty() : OptionalLong.of(presence.lastHeardNanos());
    }

    /** See {@link SessionPresence#hasLeft}. */
    boolean hasLeft(SessionId session, ClientConnection connection) {
        SessionPresence presence = presences.get(session);
        return presence != null && presence.hasLeft(connection);
    }

    /** Notes that the session has no release left that only an earlier leader has seen. */
    void caughtUp(SessionId session) {
        SessionPresence presence = presences.get(session);
        if (presence != null) {
            presence.isCaughtUp = true;
        }
    }

    boolean isCaughtUp(SessionId session) {
        SessionPresence presence = presences.get(session);
        return presence != null && presence.isCaughtUp;
    }

    /** Attaches the session to the connection, replacing its previous connection. */
    SessionPresence attach(SessionId session, ClientConnection connection) {
        long leaderNanos = clock.leaderNanos();
        return presences.compute(
                session,
                (id, presence) -> {
                    if (presence == null) {
                        return new SessionPresence(connection, leaderNanos);
                    }
                    presence.connect(connection, leaderNanos);
                    return presence;
                });
    }

    /**
     * Returns whether the given {@link SessionPresence} is still current. It is discarded when the
     * session ends or this node steps down.
     */
    boolean isOpen(SessionId session, SessionPresence presence) {
        return presences.get(session) == presence;
    }

    /**
     * Forgets a session that has ended. If the session expired, its client may be dead, so its
     * connection is closed unless a new session is attached soon.
     */
    void ended(SessionId session, EndReason reason) {
        SessionPresence presence = presences.remove(session);
        ClientConnection connection = presence == null ? null : presence.connection();
        if (connection != null && reason == EndReason.SESSION_EXPIRED) {
            connection.sessionExpired(session);
        }
    }

    /**
     * Forgets all sessions when this node steps down. The next leader will receive their
     * keep-alives.
     */
    void clear() {
        presences.clear();
    }

    /** Returns how long the session has been silent, or {@link SessionSummary#NOT_HEARD}. */
    long silentMillis(SessionId session) {
        SessionPresence presence = presences.get(session);
        return presence == null
                ? SessionSummary.NOT_HEARD
                : Math.max(
                        0,
                        TimeUnit.NANOSECONDS.toMillis(
                                clock.leaderNanos() - presence.lastHeardNanos()));
    }

    /** Returns the connection that gets the session's pushes (unsolicited messages), or null. */
    @Nullable ClientConnection connectionOf(SessionId session) {
        SessionPresence presence = presences.get(session);
        return presence == null ? null : presence.connection();
    }

    /** Sends a recall (a request to give up a hold) at once, if the session has a connection. */
    void recall(SessionId session, Response.Recall recall) {
        ClientConnection connection = connectionOf(session);
        if (connection != null) {
            connection.add(new ResponseFrame(ResponseFrame.PUSH, recall));
            connection.flushNow();
        }
    }
}
