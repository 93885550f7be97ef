package io.raftlock.server.api;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.raftlock.server.wire.HttpRules;
import io.raftlock.server.wire.LingeringClose;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Serves the requests of one HTTP connection, one at a time. Owned by the API's thread. */
final class ApiConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    /**
     * The total time that a caller has to read a response and send its next request. Partial
     * progress does not restart the timer.
     */
    static final long IDLE_SECONDS = 30;

    private final Routes routes;
    private final Connections connections;
    private final HttpRules rules;
    private @Nullable Future<?> idleTimer;

    /**
     * Completes if the caller disconnects. Non-null from a request's arrival until its response is
     * written.
     */
    private @Nullable CompletableFuture<Boolean> currentRequestAbandoned;

    private boolean isLastRequest;
    private boolean lacksTls;

    ApiConnection(Routes routes, Connections connections, HttpRules rules) {
        this.rules = rules;
        this.routes = routes;
        this.connections = connections;
    }

    /** Marks this as a plaintext connection to a port that requires TLS. */
    void markPlaintext() {
        lacksTls = true;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        startIdleTimer(ctx);
        ctx.channel()
                .closeFuture()
                .addListener(
                        closed -> {
                            stopIdleTimer();
                            if (currentRequestAbandoned != null) {
                                currentRequestAbandoned.complete(true);
                            }
                        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (currentRequestAbandoned != null || isLastRequest) {
            // Drop a pipelined request. The caller resends it once the connection has closed.
            isLastRequest = true;
            rules.acceptNoMore();
            ctx.channel().config().setAutoRead(false);
            return;
        }
        stopIdleTimer();
        connections.markBusy(ctx.channel());
        CompletableFuture<Boolean> requestAbandoned = new CompletableFuture<>();
        currentRequestAbandoned = requestAbandoned;
        isLastRequest = rules.isLastRequest();
        ApiError error = validate(request);
        if (error == null) {
            routes.answer(ctx.channel(), request, requestAbandoned)
                    .thenAccept(response -> send(ctx, response));
        } else {
            // Close after any error except an oversized body. Closing while that body is still
            // arriving would reset the connection before the caller reads the error.
            isLastRequest |= !error.is(ApiError.Code.TOO_LARGE);
            send(ctx, Replies.error(error));
        }
    }

    private @Nullable ApiError validate(FullHttpRequest request) {
        if (lacksTls) {
            return new ApiError(
                    ApiError.Code.HTTPS_REQUIRED,
                    "this port accepts only HTTPS: use an https:// URL");
        }
        if (request.decoderResult().isSuccess()) {
            return null;
        }
        return request.decoderResult().cause() instanceof TooLongHttpContentException
                ? new ApiError(
                        ApiError.Code.TOO_LARGE,
                        "the body must be at most %s bytes".formatted(BoundedBody.MAX_BYTES))
                : ApiError.of(HttpRules.Violation.of(request.decoderResult().cause()));
    }

    private void send(ChannelHandlerContext ctx, FullHttpResponse response) {
        if (!ctx.channel().isOpen()) {
            return;
        }
        startIdleTimer(ctx);
        HttpUtil.setKeepAlive(response, !isLastRequest);
        ctx.writeAndFlush(response)
                .addListener(
                        written -> {
                            currentRequestAbandoned = null;
                            if (!written.isSuccess()) {
                                ctx.close();
                            } else if (isLastRequest) {
                                LingeringClose.begin(ctx.channel());
                            }
                        });
    }

    private void startIdleTimer(ChannelHandlerContext ctx) {
        connections.markIdle(ctx.channel());
        idleTimer = ctx.executor().schedule(() -> ctx.close(), IDLE_SECONDS, TimeUnit.SECONDS);
    }

    private void stopIdleTimer() {
        if (idleTimer != null) {
            idleTimer.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
