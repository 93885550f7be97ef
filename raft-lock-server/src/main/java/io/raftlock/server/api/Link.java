package io.raftlock.server.api;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A connection to the leader in the client protocol, for one caller and at most one session. Every
 * request gets an answer, at worst {@link Response.Unknown}. Owned by the API's thread.
 */
final class Link extends SimpleChannelInboundHandler<ResponseFrame> {
    /** During a rolling upgrade, the leader may be older than this node. */
    private static final int OLDEST_VERSION = 2;

    private static final long ANSWER_SECONDS = 3;
    private static final long IDLE_SECONDS = 15;
    private static final Response BROKEN = new Response.Unknown("the leader does not answer");
    private static final Response TOO_OLD =
            new Response.Refused(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the leader is too old for this request: upgrade all nodes");

    private final EventLoop loop;
    private final @Nullable Login login;
    private final Map<Long, CompletableFuture<Response>> unanswered = new HashMap<>();
    private final CompletableFuture<Response> welcome = new CompletableFuture<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private Consumer<Response> pushes = push -> {};
    private @Nullable Channel channel;
    private @Nullable SessionId attached;
    private @Nullable Future<?> idleTimer;
    private long lastCallId;
    private int version = OLDEST_VERSION;

    Link(EventLoop loop, @Nullable Login login) {
        this.loop = loop;
        this.login = login;
    }

    void addTo(Channel opening) {
        FramePipeline.addClientHandlers(opening.pipeline());
        opening.pipeline().addLast(this);
    }

    void open(ChannelFuture connecting) {
        channel = connecting.channel();
        closeAfter(ANSWER_SECONDS);
        connecting.addListener(
                connected -> {
                    if (connected.isSuccess()) {
                        ask(new Request.Hello(OLDEST_VERSION, ProtocolLimits.NEWEST_VERSION, login))
                                .thenAccept(welcome::complete);
                    } else {
                        close();
                    }
                });
    }

    void onPush(Consumer<Response> listener) {
        pushes = listener;
    }

    /** Returns the answer to Hello. */
    CompletableFuture<Response> welcome() {
        return welcome;
    }

    CompletableFuture<Response> attach(SessionKey session) {
        return session.id().equals(attached)
                ? CompletableFuture.completedFuture(new Response.Attached(session.id()))
                : ask(new Request.Attach(session.id(), session.secret()));
    }

    CompletableFuture<Response> ask(Request request) {
        Channel open = channel;
        if (open == null) {
            return CompletableFuture.completedFuture(new Response.NotLeader(""));
        }
        if (request.requiredVersion() > version) {
            return CompletableFuture.completedFuture(TOO_OLD);
        }
        closeAfter(IDLE_SECONDS);
        CompletableFuture<Response> answer = new CompletableFuture<>();
        lastCallId++;
        unanswered.put(lastCallId, answer);
        Future<?> limit = loop.schedule(this::close, ANSWER_SECONDS, TimeUnit.SECONDS);
        answer.thenRun(() -> limit.cancel(false));
        open.writeAndFlush(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, lastCallId, request))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        return answer;
    }

    private void closeAfter(long seconds) {
        stopIdleTimer();
        idleTimer = loop.schedule(this::close, seconds, TimeUnit.SECONDS);
    }

    private void stopIdleTimer() {
        if (idleTimer != null) {
            idleTimer.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ResponseFrame frame) {
        Response response = frame.response();
        CompletableFuture<Response> answer = unanswered.remove(frame.callId());
        if (response instanceof Response.Welcome agreed) {
            version = agreed.version();
        } else if (response instanceof Response.Attached now) {
            attached = now.session();
        } else if (response instanceof Response.SessionOpened opened) {
            attached = opened.session();
        } else if (response instanceof Response.NotLeader) {
            // The node has forgotten the attachment, even if it leads again.
            close();
        }
        if (answer == null) {
            pushes.accept(response);
        } else {
            answer.complete(response);
        }
    }

    int version() {
        return version;
    }

    boolean isIdle() {
        return welcome.isDone() && unanswered.isEmpty();
    }

    CompletableFuture<Boolean> closed() {
        return closed;
    }

    void close() {
        Channel open = channel;
        if (open == null) {
            return;
        }
        channel = null;
        stopIdleTimer();
        closed.complete(true);
        if (open.isRegistered()) {
            open.close();
        }
        List<CompletableFuture<Response>> answers = List.copyOf(unanswered.values());
        unanswered.clear();
        welcome.complete(BROKEN);
        answers.forEach(answer -> answer.complete(BROKEN));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close();
    }
}
