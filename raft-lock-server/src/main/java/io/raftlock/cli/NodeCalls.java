package io.raftlock.cli;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ImmediateExecutor;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.config.HostPort;
import io.raftlock.tls.TlsClient;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends requests to nodes, each on a connection of its own: a node of an older version closes it at
 * a request that it does not know. Only inspections, which come in long series, and requests for
 * the leader use a connection again. For use by any thread.
 */
final class NodeCalls implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    private final EventLoopGroup eventLoop = new NioEventLoopGroup(1);
    private final @Nullable Login login;
    private final @Nullable TlsClient tls;
    private final boolean isTlsOptional;
    private final boolean hasCertificate;
    private final Map<HostPort, Conversation> idle = new ConcurrentHashMap<>();

    /** Asks as nobody in particular, and without TLS. */
    NodeCalls() {
        this(null, null, false, false);
    }

    /**
     * @param login null for nobody in particular
     * @param tls null for connections without it
     * @param isTlsOptional whether nodes that do not speak it are asked without
     * @param hasCertificate whether the TLS client shows one
     */
    NodeCalls(
            @Nullable Login login,
            @Nullable TlsClient tls,
            boolean isTlsOptional,
            boolean hasCertificate) {
        this.hasCertificate = hasCertificate;
        this.login = login;
        this.tls = tls;
        this.isTlsOptional = isTlsOptional;
    }

    @Nullable Login login() {
        return login;
    }

    boolean hasCredentials() {
        return login != null || hasCertificate;
    }

    /**
     * Sends a request. If there is no answer, the future fails with a {@link NoAnswerException}.
     * The node may have received the request even so.
     */
    CompletableFuture<Response> send(HostPort node, Request request, Duration timeout) {
        return send(node, request, timeout, request instanceof Request.Inspection);
    }

    /**
     * Like {@link #send}, but keeps the connection if the node serves the request: through a load
     * balancer, a new one may lead to another node.
     */
    CompletableFuture<Response> sendToLeader(HostPort node, Request request, Duration timeout) {
        return send(node, request, timeout, true);
    }

    private CompletableFuture<Response> send(
            HostPort node, Request request, Duration timeout, boolean isKept) {
        return send(node, request, timeout, isKept, tls)
                .exceptionallyCompose(
                        failure ->
                                isTlsOptional && TlsFailure.isClosed(failure)
                                        ? send(node, request, timeout, isKept, null)
                                        : CompletableFuture.failedFuture(failure))
                .exceptionally(
                        failure -> {
                            throw new NoAnswerException(why(failure, timeout), failure);
                        });
    }

    private CompletableFuture<Response> send(
            HostPort node,
            Request request,
            Duration timeout,
            boolean isKept,
            @Nullable TlsClient with) {
        Conversation kept = isKept ? idle.remove(node) : null;
        Conversation conversation =
                kept != null && kept.channel().isActive()
                        ? kept.again(request)
                        : connect(node, request, timeout, with);
        return conversation
                .answer
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete(
                        (answer, failure) -> {
                            boolean isUsable =
                                    isKept
                                            && failure == null
                                            && !(answer instanceof Response.Refused)
                                            && !(answer instanceof Response.NotLeader)
                                            && !(answer instanceof Response.Unknown);
                            if (!isUsable || idle.putIfAbsent(node, conversation) != null) {
                                conversation.channel().close();
                            }
                        });
    }

    private Conversation connect(
            HostPort node, Request request, Duration timeout, @Nullable TlsClient with) {
        Conversation conversation = new Conversation(request, login);
        ChannelFuture connected =
                new Bootstrap()
                        .group(eventLoop)
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        if (with != null) {
                                            channel.pipeline()
                                                    .addLast(handler(with, channel, node, timeout));
                                        }
                                        FramePipeline.addClientHandlers(channel.pipeline());
                                        channel.pipeline().addLast(conversation);
                                    }
                                })
                        .connect(node.unresolved());
        connected.addListener(
                done -> {
                    if (!done.isSuccess()) {
                        conversation.answer.completeExceptionally(done.cause());
                    }
                });
        conversation.channel = connected.channel();
        return conversation;
    }

    private static SslHandler handler(
            TlsClient with, Channel channel, HostPort node, Duration limit) {
        return with.handler(
                channel.alloc(),
                node.unresolved().getHostString(),
                node.port(),
                ImmediateExecutor.INSTANCE,
                limit);
    }

    /** Returns the reason that is given for a call which has timed out. */
    static String timedOut(Duration timeout) {
        return "no answer within " + timeout.toMillis() + " ms";
    }

    private static String why(Throwable failure, Duration timeout) {
        Throwable cause = NoAnswerException.cause(failure);
        if (cause instanceof TimeoutException) {
            return timedOut(timeout);
        }
        if (TlsFailure.isClosed(cause)) {
            return "closed the connection at the TLS handshake, as a node without TLS does";
        }
        if (TlsFailure.isCause(cause)) {
            return TlsFailure.sentence(cause);
        }
        if (cause instanceof DecoderException) {
            return "does not speak the lock protocol";
        }
        if (cause instanceof UnknownHostException) {
            return "unknown host";
        }
        String message = String.valueOf(cause.getMessage());
        return message.replaceAll("\\s*\\R\\s*", " ").replaceFirst(": [^ ]*[:/][0-9]+$", "");
    }

    @Override
    public void close() {
        eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1_000);
    }

    /** Says hello, sends the request and completes the future with its answer. */
    private static final class Conversation extends SimpleChannelInboundHandler<ResponseFrame> {
        private static final long HELLO_CALL = 1;
        private static final long REQUEST_CALL = 2;
        private static final String TOO_OLD = "runs an older version";

        private final Request request;
        private final @Nullable Login login;
        private volatile CompletableFuture<Response> answer = new CompletableFuture<>();
        private volatile @Nullable Channel channel;
        private volatile int version;

        Conversation(Request request, @Nullable Login login) {
            this.request = request;
            this.login = login;
        }

        Channel channel() {
            return Objects.requireNonNull(channel);
        }

        /** Sends another request, once the last one is answered. */
        Conversation again(Request next) {
            answer = new CompletableFuture<>();
            if (version < next.requiredVersion()) {
                fail(TOO_OLD);
                return this;
            }
            channel()
                    .writeAndFlush(
                            new RequestFrame(ProtocolLimits.DEFAULT_GROUP, REQUEST_CALL, next))
                    .addListener(
                            sent -> {
                                if (!sent.isSuccess()) {
                                    fail("the connection was closed");
                                }
                            });
            return this;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            send(
                    ctx,
                    HELLO_CALL,
                    new Request.Hello(
                            ProtocolLimits.VERSION, ProtocolLimits.NEWEST_VERSION, login));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ResponseFrame frame) {
            if (frame.callId() == REQUEST_CALL) {
                answer.complete(frame.response());
            } else if (frame.response() instanceof Response.Welcome welcome) {
                greeted(ctx, welcome.version());
            } else if (frame.response() instanceof Response.Refused refused
                    && refused.code() == ErrorCode.DENIED) {
                answer.complete(refused);
            } else if (frame.response() instanceof Response.Refused refused
                    && TlsRequired.isReasonOf(refused)) {
                answer.completeExceptionally(new TlsRequired());
            } else if (frame.response() instanceof Response.Refused refused) {
                fail(refused.code() + " " + refused.message());
            } else if (!frame.isPush()) {
                fail("unexpected answer " + frame.response().kind());
            }
        }

        private void greeted(ChannelHandlerContext ctx, int agreed) {
            version = agreed;
            if (version < request.requiredVersion()) {
                fail(TOO_OLD);
            } else {
                send(ctx, REQUEST_CALL, request);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
                answer.completeExceptionally(handshake.cause());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail("the connection was closed");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            answer.completeExceptionally(cause);
        }

        private static void send(ChannelHandlerContext ctx, long callId, Request request) {
            ctx.writeAndFlush(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, callId, request));
        }

        private void fail(String why) {
            answer.completeExceptionally(new IllegalStateException(why.strip()));
        }
    }
}
