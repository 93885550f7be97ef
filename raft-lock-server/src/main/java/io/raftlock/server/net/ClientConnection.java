package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.relay.RelayLink;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The protocol state of one client connection. Owned by its event loop, except for the attached
 * session, which the apply thread sets after opening a session.
 */
public final class ClientConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private static final long HELLO_TIMEOUT_MILLIS = 10_000;

    /**
     * The interval between idle checks. A connection without a session is closed after a full
     * interval of silence.
     */
    private static final long IDLE_CHECK_MILLIS = 5 * 60_000;

    /** The delay before closing a refused connection, so that the refusal can arrive. */
    private static final long CLOSE_DELAY_MILLIS = 1_000;

    /**
     * The time allowed for a client to replace an expired session before its connection is closed.
     */
    private static final long REOPEN_TIMEOUT_MILLIS = 2_000;

    private record Attachment(SessionId session, SessionPresence presence) {}

    private final RequestRouter router;
    private final ClientChannel channel;
    private final NodeClock clock;
    private final Runnable onBusyRefusal;

    /** Called when the caller authenticates or attaches to a session. */
    private final Runnable onIdentified;

    /** Set by the handshake, before any request is routed. */
    private volatile Caller caller = new Caller("", "", "", "", true);

    /** Cancels the current timer: first the Hello timeout, later the idle check. */
    private Runnable cancelTimer;

    private boolean wasActiveSinceIdleCheck;
    private boolean hasReceivedHello;
    private boolean mayAuthenticate;
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile @Nullable Attachment attachment;
    private volatile boolean isClosed;

    /** The number of requests so far that open or attach a session. */
    private long attachRequests;

    /** The latest of those that has taken effect. Guarded by this. */
    private long lastAttachRequest;

    /** The number of the client's move to this connection; see {@link Request.Relay}. */
    private volatile long move;

    /**
     * Whether the client has said that it uses this connection or stands by, and so reads routes.
     */
    private volatile boolean followsRoutes;

    /** Whether this is the leader's end of another node's stream. */
    private volatile boolean isRelayed;

    /** The stream that carries this connection's requests to the leader. It may have ended. */
    private volatile @Nullable RelayedCalls relay;

    ClientConnection(
            RequestRouter router,
            ClientChannel channel,
            NodeClock clock,
            Runnable onBusyRefusal,
            Runnable onIdentified) {
        this.router = router;
        this.channel = channel;
        this.clock = clock;
        this.onBusyRefusal = onBusyRefusal;
        this.onIdentified = onIdentified;
        cancelTimer = channel.schedule(channel::close, HELLO_TIMEOUT_MILLIS);
    }

    // -- for any thread

    Caller caller() {
        return caller;
    }

    /** Schedules the task on the event loop. The task does not run if the node stops first. */
    void schedule(Runnable task, long delayMillis) {
        channel.schedule(task, delayMillis);
    }

    void close() {
        channel.close();
    }

    /** Queues a frame for the next flush. */
    void add(ResponseFrame frame) {
        if (!frame.isPush()) {
            unanswered.decrementAndGet();
        }
        try {
            channel.add(frame);
        } catch (RuntimeException unwritable) {
            // Fail only this connection: the calling thread may be the apply thread.
            LOG.warn(
                    "closed the connection from {}: a response of type {} cannot be encoded",
                    channel.address(),
                    frame.response().kind(),
                    unwritable);
            close();
        }
    }

    void flush() {
        channel.flush();
    }

    /** Like {@link #flush}, but writes on the calling thread. */
    void flushNow() {
        channel.flushNow();
    }

    void send(long callId, Response response) {
        send(new ResponseFrame(callId, response));
    }

    void send(ResponseFrame frame) {
        addCounted(frame);
        flush();
    }

    /** Like {@link #add}, for a frame that may be a refusal that the metrics count. */
    void addCounted(ResponseFrame frame) {
        if (frame.response() instanceof Response.Refused refused
                && refused.code() == ErrorCode.BUSY) {
            onBusyRefusal.run();
        }
        add(frame);
    }

    /** Whether so much waits for the client that it gets no further answers to queries. */
    boolean isBacklogged() {
        return isClosed || channel.isBacklogged();
    }

    long move() {
        return move;
    }

    boolean followsRoutes() {
        return followsRoutes;
    }

    boolean isRelayed() {
        return isRelayed;
    }

    boolean isEncrypted() {
        return channel.isEncrypted();
    }

    /** Ends the stream to the leader, if there is one; see {@link RelayedCalls#end}. */
    void endRelay(boolean announces) {
        RelayedCalls current = relay;
        if (current != null) {
            current.end(announces);
        }
    }

    /**
     * Carries out an {@linkplain #nextAttachRequest open or attach request}, unless a later one has
     * overtaken it. Its client has then given it up, and expects the connection to stay as it is.
     */
    synchronized void attachInOrder(long number, long callId, Runnable attach) {
        if (number < lastAttachRequest) {
            send(callId, new Response.Unknown("a later request has attached this connection"));
        } else {
            lastAttachRequest = number;
            attach.run();
        }
    }

    /** Attaches this connection to the session, replacing any previous attachment. */
    void attachTo(SessionId session, SessionPresence presence) {
        onIdentified.run();
        Attachment previous = attachment;
        attachment = new Attachment(session, presence);
        if (previous != null && previous.presence() != presence) {
            // Pushes carry no session id, so the client would attribute the old session's pushes to
            // the new session.
            previous.presence().disconnect(this);
        }
        if (isClosed) {
            // The connection was closed while the new session was being committed.
            presence.disconnect(this);
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    void detach() {
        attachment = null;
    }

    boolean isAttachedTo(SessionId session) {
        Attachment current = attachment;
        return current != null && current.session().equals(session);
    }

    /**
     * Closes the connection unless the client soon replaces its expired session. Without this
     * timeout, a connection to a dead host would linger for 15 minutes while TCP retransmits the
     * message that announces the expiry.
     */
    void sessionExpired(SessionId session) {
        if (isAttachedTo(session)) {
            schedule(
                    () -> {
                        if (isAttachedTo(session)) {
                            close();
                        }
                    },
                    REOPEN_TIMEOUT_MILLIS);
        }
    }

    /** Detaches the session and redirects the client, because this node is no longer the leader. */
    void leaderLost(String leaderAddress) {
        detach();
        send(ResponseFrame.PUSH, new Response.NotLeader(leaderAddress));
    }

    // -- on the event loop

    /** Numbers a request that opens or attaches a session, for {@link #attachInOrder}. */
    long nextAttachRequest() {
        return ++attachRequests;
    }

    /** Called when either side has closed the channel. */
    public void closed() {
        // A pending timer would keep the connection in memory.
        cancelTimer.run();
        isClosed = true;
        Attachment last = attachment;
        if (last != null) {
            last.presence().disconnect(this);
        }
        endRelay(false);
        router.closed(this);
    }

    /** Like {@link #closed}, but requests that have not left this node never do. */
    public void abort() {
        allRead();
        endRelay(false);
        closed();
    }

    /** Takes the place of the handshake, which the client has made with the relaying node. */
    void greetRelayed(StreamHeader header) {
        isRelayed = true;
        hasReceivedHello = true;
        move = header.move();
        caller = header.caller();
        cancelTimer.run();
        scheduleIdleCheck();
        if (router.isAuthenticated(caller)) {
            onIdentified.run();
        }
    }

    /** Notes that the client has moved to this connection. */
    void use(Request.Relay request) {
        move = request.move();
        followsRoutes = true;
        channel.setSpare(false);
    }

    /** Notes that the client keeps this connection only as a spare, which renews no session. */
    void standBy() {
        followsRoutes = true;
        channel.setSpare(true);
        RelayedCalls current = relay;
        if (current != null) {
            current.finish();
        }
        Attachment last = attachment;
        detach();
        if (last != null) {
            last.presence().disconnect(this);
        }
    }

    /** Passes the following requests over the link. Returns false if it has closed. */
    boolean relayOver(RelayLink link, Request.Relay request) {
        RelayedCalls calls = new RelayedCalls(this, link);
        relay = calls;
        return calls.open(
                new StreamHeader(
                        request.term(),
                        request.move(),
                        ProtocolLimits.NEWEST_VERSION,
                        isEncrypted(),
                        caller));
    }

    /** Returns whether the request has been passed on to the leader. */
    private boolean forward(RequestFrame frame) {
        RelayedCalls current = relay;
        Request request = frame.request();
        return current != null
                && !(request instanceof Request.Relay
                        || request instanceof Request.StandBy
                        || request instanceof Request.Authenticate)
                && current.forward(frame);
    }

    /**
     * Handles a request. Its commands may be buffered until {@link #allRead}.
     *
     * @throws ProtocolException if the first request is not Hello
     */
    public void received(RequestFrame frame) {
        wasActiveSinceIdleCheck = true;
        Attachment current = attachment;
        if (current != null && !(frame.request() instanceof Request.StandBy)) {
            current.presence().messageReceived(this, clock.leaderNanos());
        }
        int inFlight = unanswered.incrementAndGet();
        if (frame.unsupportedField() != 0) {
            refuse(
                    frame,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "this node does not know field %s of %s: upgrade the node"
                            .formatted(frame.unsupportedField(), frame.request().kind()));
        } else if (!hasReceivedHello) {
            handleHello(frame);
        } else if (inFlight > ProtocolLimits.MAX_UNANSWERED_REQUESTS) {
            refuse(frame, ErrorCode.BUSY, "too many requests at once");
        } else if (frame.group() != ProtocolLimits.DEFAULT_GROUP) {
            refuse(frame, ErrorCode.MALFORMED, "there is no lock group " + frame.group());
        } else {
            if (!forward(frame)) {
                router.route(this, frame);
            }
            mayAuthenticate = false;
        }
    }

    private void refuse(RequestFrame frame, ErrorCode code, String message) {
        send(frame.callId(), new Response.Refused(code, message));
    }

    /**
     * Signals that all available requests have been read, so that their buffered commands are
     * appended to the log.
     */
    public void allRead() {
        RelayedCalls current = relay;
        if (current != null) {
            current.flush();
        }
        router.onReadComplete();
    }

    private void handleHello(RequestFrame frame) {
        if (!(frame.request() instanceof Request.Hello hello)) {
            throw new ProtocolException("the first frame must be Hello");
        }
        int version = ProtocolLimits.NEWEST_VERSION;
        if (hello.minVersion() <= version && version <= hello.maxVersion()) {
            hasReceivedHello = true;
            cancelTimer.run();
            scheduleIdleCheck();
            router.introduceTo(this);
            greet(frame.callId(), hello.login());
        } else {
            refuse(
                    frame,
                    ErrorCode.UNSUPPORTED_VERSION,
                    hello.maxVersion() < version
                            ? RefusalText.CLIENT_TOO_OLD
                            : RefusalText.CLIENT_TOO_NEW);
            schedule(this::close, CLOSE_DELAY_MILLIS);
        }
    }

    /**
     * Accepts credentials only directly after Hello, so that all requests of a connection have one
     * caller.
     */
    void authenticate(RequestFrame frame, Login login) {
        if (mayAuthenticate) {
            greet(frame.callId(), login);
        } else {
            refuse(
                    frame,
                    ErrorCode.MALFORMED,
                    "Authenticate must directly follow a Hello without credentials");
        }
    }

    private void greet(long callId, @Nullable Login login) {
        mayAuthenticate = login == null;
        caller = Caller.of(channel.address(), channel.certificateName(), login, router.isClosed());
        if (router.isAuthenticated(caller)) {
            onIdentified.run();
        }
        Response refusal = router.refusalIfBadCredentials(caller);
        send(callId, refusal == null ? router.welcome() : refusal);
        if (refusal != null) {
            schedule(this::close, CLOSE_DELAY_MILLIS);
        }
    }

    private void scheduleIdleCheck() {
        wasActiveSinceIdleCheck = false;
        cancelTimer = channel.schedule(this::closeIfIdle, IDLE_CHECK_MILLIS);
    }

    /**
     * Closes a silent connection unless it has a session, because a session may stay silent for its
     * whole TTL. The leader decides that for a relayed client, by closing its stream.
     */
    private void closeIfIdle() {
        Attachment current = attachment;
        boolean hasSession =
                current != null
                        && current.presence().connection() == this
                        && router.isOpen(current.session(), current.presence());
        RelayedCalls calls = relay;
        if (!wasActiveSinceIdleCheck && !hasSession && (calls == null || !calls.isOpen())) {
            close();
        } else {
            scheduleIdleCheck();
        }
    }
}
