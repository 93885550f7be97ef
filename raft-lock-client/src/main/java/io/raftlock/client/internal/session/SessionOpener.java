package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.connection.FailureText;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import java.util.concurrent.TimeUnit;

/**
 * Opens a session on the connected node, or attaches the connection to an existing session, and
 * tries again until a leader has answered. Confined to the client's event loop.
 */
final class SessionOpener {
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Loop loop;
    private final LeaderLink link;
    private final long ttlMillis;
    private final ClientMetadata metadata;
    private final Listener listener;
    private final Backoff backoff;
    private volatile boolean isInRestoreGracePeriod;

    /** Receives the outcome of opening or attaching. */
    interface Listener {
        /** The session is open and attached to the connection. */
        void opened(ClientSession session, long ttlNanos);

        /** The connection is attached to the session, which was open before. */
        void attached(ClientSession session);

        /** The cluster will not open a session for this client. */
        void refused(ClientSession session, Response.Refused refused);

        /** The cluster reports that the session has ended, or denies access to it. */
        void expired(ClientSession session, Response.Refused refused);
    }

    SessionOpener(ClientContext context, LeaderLink link, Listener listener) {
        Platform platform = context.platform();
        this.loop = context.loop();
        this.link = link;
        this.ttlMillis = context.settings().sessionTtl().toMillis();
        this.metadata =
                new ClientMetadata(
                        context.settings().clientName(), platform.host(), platform.pid());
        this.listener = listener;
        backoff = new Backoff(FIRST_RETRY_NANOS, LONGEST_RETRY_NANOS, 2, platform.random());
    }

    /** Whether the cluster last refused a session because it was restored. Any thread. */
    boolean isInRestoreGracePeriod() {
        return isInRestoreGracePeriod;
    }

    /** Opens the session or attaches to it. Requires a connected node. */
    void start(ClientSession session) {
        session.id().ifPresentOrElse(id -> attach(session, id), () -> open(session));
    }

    private void open(ClientSession session) {
        link.send(
                new Request.OpenSession(session.secret(), ttlMillis, metadata),
                (response, sentNanos) -> onOpenResponse(session, response, sentNanos));
    }

    private void onOpenResponse(ClientSession session, Response response, long sentNanos) {
        if (session.endReason() != null) {
            return;
        }
        if (response instanceof Response.Refused refused) {
            isInRestoreGracePeriod = refused.message().startsWith(Response.Refused.RESTORED);
        }
        if (response instanceof Response.SessionOpened opened) {
            isInRestoreGracePeriod = false;
            long ttlNanos = TimeUnit.MILLISECONDS.toNanos(opened.ttlMillis());
            backoff.reset();
            session.opened(opened.session(), ttlNanos, sentNanos);
            listener.opened(session, ttlNanos);
        } else if (response instanceof Response.Refused refused
                && refused.code() != ErrorCode.BUSY) {
            listener.refused(session, refused);
        } else {
            retryLater(session, response);
        }
    }

    private void attach(ClientSession session, SessionId id) {
        link.send(
                new Request.Attach(id, session.secret()),
                (response, sentNanos) -> onAttachResponse(session, response));
    }

    private void onAttachResponse(ClientSession session, Response response) {
        if (session.endReason() != null) {
            return;
        }
        if (response instanceof Response.Attached) {
            backoff.reset();
            listener.attached(session);
        } else if (response instanceof Response.Refused refused
                && (refused.code() == ErrorCode.SESSION_EXPIRED
                        || refused.code() == ErrorCode.DENIED)) {
            listener.expired(session, refused);
        } else {
            retryLater(session, response);
        }
    }

    private void retryLater(ClientSession session, Response response) {
        if (response instanceof Response.Refused refused) {
            link.refused(FailureText.of(refused));

        } else {
            // Neither success nor refusal: the node may be a leader that has lost its majority and
            // does not know it yet.
            link.doubt();
        }
        Loop.Timer _ =
                loop.schedule(
                        () -> {
                            if (session.endReason() == null
                                    && link.isUp()
                                    && !session.isAttached()) {
                                start(session);
                            }
                        },
                        backoff.nextNanos());
    }
}
