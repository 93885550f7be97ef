package io.raftlock.client;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Opens a session on the connected node, or attaches the connection to it, and tries again until a
 * leader has answered. Owned by the loop.
 */
final class SessionOpener {
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Loop loop;
    private final LeaderLink link;
    private final Settings settings;
    private final Owner owner;
    private final Backoff retryPauses;

    /** What the client asks for when it opens a session. */
    record Settings(ClientMetadata metadata, long ttlNanos) {}

    /** Handles what leaders answer. */
    interface Owner {
        /** The session is open and attached to the connection. */
        void opened(ClientSession session, long ttlNanos);

        /** The connection is attached to the session, which was open before. */
        void attached(ClientSession session);

        /** The cluster will not open a session for this client. */
        void refused(ClientSession session, Response.Refused refused);

        /** The session has ended, as the cluster reports. */
        void expired(ClientSession session, Response.Refused refused);
    }

    SessionOpener(
            Loop loop, LeaderLink link, Settings settings, RandomGenerator random, Owner owner) {
        this.loop = loop;
        this.link = link;
        this.settings = settings;
        this.owner = owner;
        retryPauses = new Backoff(FIRST_RETRY_NANOS, LONGEST_RETRY_NANOS, 2, random);
    }

    /** Starts with the connected node; only while there is one. */
    void start(ClientSession session) {
        session.id().ifPresentOrElse(id -> attach(session, id), () -> open(session));
    }

    private void open(ClientSession session) {
        link.send(
                new Request.OpenSession(
                        session.secret(),
                        TimeUnit.NANOSECONDS.toMillis(settings.ttlNanos),
                        settings.metadata),
                (response, sent) -> openAnswered(session, response, sent));
    }

    private void openAnswered(ClientSession session, Response response, long sentNanos) {
        if (session.ended() != null) {
            return;
        }
        if (response instanceof Response.SessionOpened opened) {
            long ttlNanos = TimeUnit.MILLISECONDS.toNanos(opened.ttlMillis());
            retryPauses.reset();
            session.opened(opened.session(), ttlNanos, sentNanos);
            owner.opened(session, ttlNanos);
        } else if (response instanceof Response.Refused refused
                && refused.code() != ErrorCode.BUSY) {
            owner.refused(session, refused);
        } else {
            retryLater(session, response);
        }
    }

    private void attach(ClientSession session, SessionId id) {
        link.send(
                new Request.Attach(id, session.secret()),
                (response, sent) -> attachAnswered(session, response));
    }

    private void attachAnswered(ClientSession session, Response response) {
        if (session.ended() != null) {
            return;
        }
        if (response instanceof Response.Attached) {
            retryPauses.reset();
            owner.attached(session);
        } else if (response instanceof Response.Refused refused
                && (refused.code() == ErrorCode.SESSION_EXPIRED
                        || refused.code() == ErrorCode.DENIED)) {
            owner.expired(session, refused);
        } else {
            retryLater(session, response);
        }
    }

    private void retryLater(ClientSession session, Response response) {
        if (response instanceof Response.Refused refused) {
            link.refused(Messages.of(refused));
        } else {
            // A leader that has lost its majority and does not know it yet answers like this.
            link.abandon("could not attach to the session");
        }
        if (!link.isUp()) {
            return;
        }
        Loop.Timer unused =
                loop.schedule(
                        () -> {
                            if (session.ended() == null && link.isUp() && !session.isAttached()) {
                                start(session);
                            }
                        },
                        retryPauses.nextNanos());
    }
}
