package io.raftlock.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.session.LeaderTime;
import io.raftlock.server.wire.ConnectionLog;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One client's connection. Its fields belong to its event loop, but for the session it speaks for,
 * which the apply thread sets when it has opened one, and the count of what is not answered yet.
 */
final class ClientConnection extends SimpleChannelInboundHandler<RequestFrame> {
    static final ConnectionLog CLOSED = new ConnectionLog("client port");

    private static final long HELLO_SECONDS = 10;

    /** A connection without a session is closed when it is silent between two such checks. */
    private static final long IDLE_CHECK_MINUTES = 5;

    /** In which a client that lost its session opens another, if it needs one. */
    private static final long REOPEN_TIMEOUT_MILLIS = 2_000;

    private record Attachment(SessionId session, SessionLine line) {}

    private final RequestRouter router;
    private final LeaderTime time;
    private final Runnable refusedBusy;
    private final Runnable identified;

    /** Set by the first frame, before any request is routed. */
    private volatile Caller caller = new Caller("", "", "", "");

    private volatile int version = ProtocolLimits.VERSION;
    private volatile @Nullable ChannelHandlerContext context;
    private @Nullable Outbox outbox;

    /** Waits for Hello, and then checks whether the connection is idle. */
    private @Nullable Future<?> timer;

    private boolean wasHeard;
    private boolean isBroken;
    private boolean greeted;
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile @Nullable Attachment attachment;
    private volatile boolean isClosed;

    /**
     * @param refusedBusy run for each request that is refused with BUSY, by any thread
     * @param identified run when the caller proves to be a user or to have a session, by any thread
     */
    ClientConnection(
            RequestRouter router, LeaderTime time, Runnable refusedBusy, Runnable identified) {
        this.router = router;
        this.time = time;
        this.refusedBusy = refusedBusy;
        this.identified = identified;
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
        ChannelHandlerContext open = context;
        if (open == null) {
            return;
        }
        try {
            Future<?> unused = open.executor().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            // All connections have been closed.
        }
    }

    void close() {
        ChannelHandlerContext open = context;
        if (open != null) {
            open.close();
        }
    }

    /** Adds a frame, which goes out with the next flush. */
    void add(ResponseFrame frame) {
        Outbox open = outbox;
        if (open != null) {
            open.add(OlderVersions.adapt(version, frame));
        }
    }

    void flush() {
        Outbox open = outbox;
        if (open != null) {
            open.flush();
        }
    }

    /** As {@link #flush}, by this thread. */
    void flushNow() {
        Outbox open = outbox;
        if (open != null) {
            open.flushNow();
        }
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

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        outbox = new Outbox(ctx.channel(), unanswered::decrementAndGet);
        timer = ctx.executor().schedule(() -> ctx.close(), HELLO_SECONDS, TimeUnit.SECONDS);
        router.opened(this);
    }

    /** A timer that stayed would keep the connection in memory after its end. */
    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimer();
        isClosed = true;
        Attachment last = attachment;
        if (last != null) {
            last.line().disconnect(this);
        }
        router.closed(this);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, RequestFrame frame) {
        if (isBroken) {
            return;
        }
        wasHeard = true;
        Attachment current = attachment;
        if (current != null) {
            current.line().heard(this, time.at(System.nanoTime()));
        }
        int inFlight = unanswered.incrementAndGet();
        if (frame.unsupportedField() != 0) {
            refuse(
                    frame,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "this node does not know field %d of %s: upgrade the node"
                            .formatted(frame.unsupportedField(), frame.request().kind()));
        } else if (!greeted) {
            greet(ctx, frame);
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

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        router.allRead();
        ctx.fireChannelReadComplete();
    }

    private void greet(ChannelHandlerContext ctx, RequestFrame frame) {
        if (!(frame.request() instanceof Request.Hello hello)) {
            throw new ProtocolException("the first frame has to be Hello");
        }
        greeted = true;
        stopTimer();
        wasHeard = false;
        timer =
                ctx.executor()
                        .scheduleWithFixedDelay(
                                this::closeIfIdle,
                                IDLE_CHECK_MINUTES,
                                IDLE_CHECK_MINUTES,
                                TimeUnit.MINUTES);
        int common = Math.min(hello.maxVersion(), ProtocolLimits.NEWEST_VERSION);
        if (ProtocolLimits.VERSION <= common && hello.minVersion() <= common) {
            version = common;
            Origin origin = Origin.of(ctx.channel());
            caller = Caller.of(origin.address(), origin.certificateName(), hello.login());
            if (router.isUser(caller)) {
                identified.run();
            }
            Response objection = router.objectionTo(caller);
            send(frame.callId(), objection == null ? router.welcome(version) : objection);
            if (objection != null) {
                closeSoon(ctx);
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
            closeSoon(ctx);
        }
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
        }
        wasHeard = false;
    }

    /** Leaves time for the answer to arrive. */
    private static void closeSoon(ChannelHandlerContext ctx) {
        ctx.executor().schedule(() -> ctx.close(), 1, TimeUnit.SECONDS);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (isBroken) {
            return;
        }
        isBroken = true;
        Throwable reason =
                cause instanceof DecoderException && cause.getCause() != null
                        ? cause.getCause()
                        : cause;
        if (reason instanceof TooLongFrameException) {
            closeMalformed(
                    ctx,
                    "a frame has more than %d bytes: is this a client of raft-lock?"
                            .formatted(ProtocolLimits.MAX_FRAME_BYTES));
        } else if (reason instanceof ProtocolException) {
            closeMalformed(ctx, "a frame is not valid: %.200s".formatted(reason.getMessage()));
        } else if (cause instanceof IOException) {
            // Nothing to report: it happens to every client that dies.
            ctx.close();
        } else {
            CLOSED.close(ctx.channel(), cause.toString());
        }
    }

    /** The refusal is a push, as the frame may have no call id. */
    private void closeMalformed(ChannelHandlerContext ctx, String why) {
        add(new ResponseFrame(ResponseFrame.PUSH, new Response.Refused(ErrorCode.MALFORMED, why)));
        flushNow();
        CLOSED.close(ctx.channel(), why);
    }
}
