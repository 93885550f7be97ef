package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

/**
 * The protocol on one client's connection. Its fields belong to its event loop, but for the session
 * it speaks for, which the apply thread sets when it has opened one.
 */
public final class ClientConnection {
    private static final long HELLO_MILLIS = 10_000;

    /** A connection without a session is closed when it is silent between two such checks. */
    private static final long IDLE_CHECK_MILLIS = 5 * 60_000;

    /** Leaves time for a refusal to arrive. */
    private static final long CLOSE_DELAY_MILLIS = 1_000;

    /** In which a client that lost its session opens another, if it needs one. */
    private static final long REOPEN_TIMEOUT_MILLIS = 2_000;

    private record Attachment(SessionId session, SessionLine line) {}

    private final RequestRouter router;
    private final ClientChannel channel;
    private final NodeClock clock;
    private final Runnable refusedBusy;
    private final Runnable identified;

    /** Set by the first frame, before any request is routed. */
    private volatile Caller caller = new Caller("", "", "", "");

    private volatile int version = ProtocolLimits.VERSION;

    /** Cancels the timer that waits for Hello, and then checks whether the connection is idle. */
    private Runnable cancelTimer;

    private boolean wasHeard;
    private boolean greeted;
    private int requestsReceived;
    private volatile @Nullable Attachment attachment;
    private volatile boolean isClosed;

    ClientConnection(
            RequestRouter router,
            ClientChannel channel,
            NodeClock clock,
            Runnable refusedBusy,
            Runnable identified) {
        this.router = router;
        this.channel = channel;
        this.clock = clock;
        this.refusedBusy = refusedBusy;
        this.identified = identified;
        cancelTimer = channel.schedule(channel::close, HELLO_MILLIS);
    }

    // -- for any thread

    Caller caller() {
        return caller;
    }

    /** The version of the protocol that both sides have agreed on. */
    int version() {
        return version;
    }

    /** Runs the task on the event loop, unless the node stops before. */
    void schedule(Runnable task, long delayMillis) {
        channel.schedule(task, delayMillis);
    }

    void close() {
        channel.close();
    }

    /** Adds a frame, which goes out with the next flush. */
    void add(ResponseFrame frame) {
        channel.add(OlderVersions.adapt(version, frame));
    }

    void flush() {
        channel.flush();
    }

    /** As {@link #flush}, by this thread. */
    void flushNow() {
        channel.flushNow();
    }

    void send(long callId, Response response) {
        send(new ResponseFrame(callId, response));
    }

    void send(ResponseFrame frame) {
        if (frame.response() instanceof Response.Refused refused
                && refused.code() == ErrorCode.BUSY) {
            refusedBusy.run();
        }
        add(frame);
        flush();
    }

    /** Speaks for that session from now on, and for no other. */
    void attached(SessionId session, SessionLine line) {
        identified.run();
        Attachment former = attachment;
        attachment = new Attachment(session, line);
        if (former != null && former.line() != line) {
            // A push names no session: the client would take one of the former for one of this.
            former.line().disconnect(this);
        }
        if (isClosed) {
            // A request of it was under way in the log.
            line.disconnect(this);
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    void detached() {
        attachment = null;
    }

    boolean speaksFor(SessionId session) {
        Attachment current = attachment;
        return current != null && current.session().equals(session);
    }

    /**
     * The session has ended, for it was not heard. If it is not heard now either, nobody is there
     * any more: the connection of a machine that is gone would stay for a quarter of an hour, as
     * the push that tells of the end is never acknowledged.
     */
    void sessionExpired(SessionId session) {
        if (speaksFor(session)) {
            schedule(
                    () -> {
                        if (speaksFor(session)) {
                            close();
                        }
                    },
                    REOPEN_TIMEOUT_MILLIS);
        }
    }

    /** This node leads no more: what comes next on this connection cannot be for it. */
    void leaderLost(String leaderAddress) {
        detached();
        send(ResponseFrame.PUSH, new Response.NotLeader(leaderAddress));
    }

    // -- on the event loop

    /** The channel has been closed, by either side. */
    public void closed() {
        // A timer that stayed would keep the connection in memory.
        cancelTimer.run();
        isClosed = true;
        Attachment last = attachment;
        if (last != null) {
            last.line().disconnect(this);
        }
        router.closed(this);
    }

    /**
     * Handles a request. What it proposes may wait for {@link #allRead}.
     *
     * @throws ProtocolException if the first one is not Hello
     */
    public void received(RequestFrame frame) {
        wasHeard = true;
        Attachment current = attachment;
        if (current != null) {
            current.line().heard(this, clock.leaderNanos());
        }
        int inFlight = ++requestsReceived - channel.answersWritten();
        if (frame.unsupportedField() != 0) {
            refuse(
                    frame,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "this node does not know field %d of %s: upgrade the node"
                            .formatted(frame.unsupportedField(), frame.request().kind()));
        } else if (!greeted) {
            greet(frame);
        } else if (inFlight > ProtocolLimits.MAX_UNANSWERED_REQUESTS) {
            refuse(frame, ErrorCode.BUSY, "too many requests at once");
        } else if (frame.group() != ProtocolLimits.DEFAULT_GROUP) {
            refuse(frame, ErrorCode.MALFORMED, "there is no lock group " + frame.group());
        } else {
            router.route(this, frame);
        }
    }

    private void refuse(RequestFrame frame, ErrorCode code, String message) {
        send(frame.callId(), new Response.Refused(code, message));
    }

    /** No further request is at hand. */
    public void allRead() {
        router.allRead();
    }

    private void greet(RequestFrame frame) {
        if (!(frame.request() instanceof Request.Hello hello)) {
            throw new ProtocolException("the first frame must be Hello");
        }
        greeted = true;
        cancelTimer.run();
        watchForIdleness();
        int common = Math.min(hello.maxVersion(), ProtocolLimits.NEWEST_VERSION);
        if (ProtocolLimits.VERSION <= common && hello.minVersion() <= common) {
            version = common;
            caller = Caller.of(channel.address(), channel.certificateName(), hello.login());
            if (router.isUser(caller)) {
                identified.run();
            }
            Response objection = router.objectionTo(caller);
            send(frame.callId(), objection == null ? router.welcome(version) : objection);
            if (objection != null) {
                schedule(this::close, CLOSE_DELAY_MILLIS);
            }
        } else {
            refuse(
                    frame,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "this node speaks protocol versions %d to %d, the client %d to %d"
                            .formatted(
                                    ProtocolLimits.VERSION,
                                    ProtocolLimits.NEWEST_VERSION,
                                    hello.minVersion(),
                                    hello.maxVersion()));
            schedule(this::close, CLOSE_DELAY_MILLIS);
        }
    }

    private void watchForIdleness() {
        wasHeard = false;
        cancelTimer = channel.schedule(this::closeIfIdle, IDLE_CHECK_MILLIS);
    }

    /** A session may be silent for as long as its TTL allows. */
    private void closeIfIdle() {
        Attachment current = attachment;
        boolean hasSession =
                current != null
                        && current.line().connection() == this
                        && router.isOpen(current.session(), current.line());
        if (!wasHeard && !hasSession) {
            close();
        } else {
            watchForIdleness();
        }
    }
}
