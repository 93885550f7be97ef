package io.raftlock.server.gateway;

import io.raftlock.connection.Connection;
import io.raftlock.connection.Conversation;
import io.raftlock.connection.IdentifiedNode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * A connection to the leader in the client protocol, for one caller and at most one session. Every
 * request gets an answer, at worst {@link Response.Unknown}. Owned by the gateway's thread.
 */
public final class Link {
    /**
     * The oldest protocol version offered. During a rolling upgrade, the leader may be older than
     * this node.
     */
    private static final int OLDEST_VERSION = 2;

    private static final long RESPONSE_TIMEOUT_MILLIS = 3_000;
    private static final long IDLE_TIMEOUT_MILLIS = 15_000;
    private static final Response NO_RESPONSE = new Response.Unknown("the leader does not answer");

    private final GatewayPlatform platform;
    private final Connection connection;
    private final CompletableFuture<Response> welcome;
    private Consumer<Response> pushListener = push -> {};
    private @Nullable SessionId attachedSession;
    private @Nullable Future<?> idleTimer;

    /** Opens the underlying connection asynchronously. */
    public interface Dialer {
        Connection dial(Request.Hello hello, Consumer<Response> pushListener);
    }

    public Link(GatewayPlatform platform, @Nullable Login login, Dialer dialer) {
        this.platform = platform;
        Request.Hello hello =
                new Request.Hello(OLDEST_VERSION, ProtocolLimits.NEWEST_VERSION, login);
        connection = dialer.dial(hello, push -> pushListener.accept(trackAttachedSession(push)));
        connection.identifyFirst(this::judge);
        welcome = withTimeouts(connection.greeting());
        onClose(this::stopIdleTimer);
    }

    private void judge(IdentifiedNode node) {
        platform.cluster()
                .check("node " + node.nodeId(), node.cluster())
                .ifPresentOrElse(objection -> close(), connection::accept);
    }

    /** Sets the listener for pushes: messages that the leader sends without being asked. */
    public void onPush(Consumer<Response> listener) {
        pushListener = listener;
    }

    /** Returns the response to the {@link Request.Hello} handshake, which may be a refusal. */
    public CompletableFuture<Response> welcome() {
        return welcome;
    }

    /** Asks the leader to serve the session on this link, unless it already does. */
    public CompletableFuture<Response> attach(SessionId session, SessionSecret secret) {
        return session.equals(attachedSession)
                ? CompletableFuture.completedFuture(new Response.Attached(session))
                : ask(new Request.Attach(session, secret));
    }

    /**
     * Sends a request and returns its response. A closed link responds with {@link
     * Response.NotLeader}. A request is refused if the negotiated protocol version does not support
     * it.
     */
    public CompletableFuture<Response> ask(Request request) {
        if (!connection.isOpen()) {
            return CompletableFuture.completedFuture(new Response.NotLeader(""));
        }
        return connection.conversation().understands(request)
                ? withTimeouts(connection.ask(request))
                : CompletableFuture.completedFuture(Conversation.TOO_OLD);
    }

    /** Sets timers that close the link if the response is late or the link stays idle. */
    private CompletableFuture<Response> withTimeouts(CompletableFuture<Response> answer) {
        stopIdleTimer();
        idleTimer = platform.schedule(this::close, IDLE_TIMEOUT_MILLIS);
        Future<?> timeout = platform.schedule(this::close, RESPONSE_TIMEOUT_MILLIS);
        return answer.handle(
                (response, failure) -> {
                    timeout.cancel(false);
                    return failure == null ? trackAttachedSession(response) : NO_RESPONSE;
                });
    }

    private void stopIdleTimer() {
        if (idleTimer != null) {
            idleTimer.cancel(false);
        }
    }

    /** Tracks which session the leader has attached to this link. */
    private Response trackAttachedSession(Response response) {
        if (response instanceof Response.Attached attached) {
            attachedSession = attached.session();
        } else if (response instanceof Response.SessionOpened opened) {
            attachedSession = opened.session();
        } else if (response instanceof Response.NotLeader) {
            // The former leader has detached the session, and re-election would not undo that.
            close();
        }
        return response;
    }

    /** Returns the negotiated protocol version. */
    public int version() {
        return connection.conversation().version();
    }

    /** Returns whether the handshake has ended and no request awaits a response. */
    public boolean isIdle() {
        return welcome.isDone() && connection.conversation().unanswered().isEmpty();
    }

    public void onClose(Runnable action) {
        connection.onClose(action);
    }

    public void close() {
        connection.close();
    }
}
