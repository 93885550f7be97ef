package io.raftlock.server.admin;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.raftlock.server.wire.ConnectionLog;
import io.raftlock.server.wire.HttpRules;
import io.raftlock.server.wire.LingeringClose;

import java.nio.charset.StandardCharsets;

/** Answers the requests on an HTTP connection. */
final class AdminConnection extends SimpleChannelInboundHandler<HttpRequest> {
    static final ConnectionLog CONNECTION_LOG = new ConnectionLog("HTTP port");

    static final int MAX_BODY_BYTES = 8 * 1024;
    private static final String TEXT_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final AdminPages pages;
    private final HttpRules rules;
    private boolean lacksTls;

    AdminConnection(AdminPages pages, HttpRules rules) {
        this.rules = rules;
        this.pages = pages;
    }

    /** Marks a plaintext connection to a port that requires TLS, so that its request is refused. */
    void markPlaintext() {
        lacksTls = true;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpRequest request) {
        if (lacksTls) {
            send(
                    ctx,
                    text(
                            HttpResponseStatus.BAD_REQUEST,
                            "this port accepts only HTTPS: use an https:// URL"),
                    /* isLast= */ true);
            return;
        }
        if (!ctx.channel().isWritable()) {
            CONNECTION_LOG.close(
                    ctx.channel(), "it keeps sending requests without reading the responses");
            return;
        }
        if (request.decoderResult().isSuccess() && hasBody(request)) {
            rules.acceptNoMore();
        }
        send(ctx, answer(request), rules.isLastRequest());
    }

    private static void send(ChannelHandlerContext ctx, FullHttpResponse response, boolean isLast) {
        HttpUtil.setKeepAlive(response, !isLast);
        ChannelFuture written = ctx.writeAndFlush(response);
        if (isLast) {
            written.addListener(done -> LingeringClose.begin(ctx.channel()));
        }
    }

    /**
     * Returns whether the request declares a body. No endpoint reads a body, so the response is
     * sent without waiting for the body to arrive.
     */
    private static boolean hasBody(HttpRequest request) {
        return HttpUtil.getContentLength(request, 0L) > 0
                || HttpUtil.isTransferEncodingChunked(request);
    }

    private FullHttpResponse answer(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            HttpRules.Violation violation = HttpRules.Violation.of(request.decoderResult().cause());
            return text(violation.status(), violation.reason());
        }
        if (HttpUtil.getContentLength(request, 0L) > MAX_BODY_BYTES) {
            return text(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "the request is too long: send it without a body");
        }
        String path = new QueryStringDecoder(request.uri()).rawPath();
        if (!path.equals("/metrics") && !path.equals("/health")) {
            return text(
                    HttpResponseStatus.NOT_FOUND,
                    "there is nothing at " + path + ": see /health and /metrics");
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            FullHttpResponse refusal =
                    text(
                            HttpResponseStatus.METHOD_NOT_ALLOWED,
                            "only GET and HEAD are served here");
            refusal.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
            return refusal;
        }
        if (path.equals("/metrics")) {
            return text(HttpResponseStatus.OK, pages.metrics());
        }
        AdminPages.Health health = pages.health();
        return text(
                health.isServing() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                health.text());
    }

    private static FullHttpResponse text(HttpResponseStatus status, String text) {
        String body = text.endsWith("\n") ? text : text + "\n";
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        status,
                        Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, TEXT_CONTENT_TYPE);
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        return response;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
