package io.raftlock.server.admin;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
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

import java.nio.charset.StandardCharsets;

/** Answers the requests on an HTTP connection. */
final class AdminConnection extends SimpleChannelInboundHandler<HttpRequest> {
    static final ConnectionLog CLOSED = new ConnectionLog("HTTP port");

    private static final int MAX_BODY_BYTES = 8 * 1024;
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private final AdminPages pages;

    AdminConnection(AdminPages pages) {
        this.pages = pages;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpRequest request) {
        if (!ctx.channel().isWritable()) {
            CLOSED.close(ctx.channel(), "it asks for more and does not read its answers");
            return;
        }
        FullHttpResponse response = answer(request);
        boolean keepAlive =
                request.decoderResult().isSuccess()
                        && HttpUtil.isKeepAlive(request)
                        && !hasBody(request);
        HttpUtil.setKeepAlive(response, keepAlive);
        ChannelFuture written = ctx.writeAndFlush(response);
        if (!keepAlive) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** No page reads a body, so none is waited for. */
    private static boolean hasBody(HttpRequest request) {
        return HttpUtil.getContentLength(request, 0L) > 0
                || HttpUtil.isTransferEncodingChunked(request);
    }

    private FullHttpResponse answer(HttpRequest request) {
        if (request.decoderResult().cause() instanceof TooLongFrameException) {
            return text(HttpResponseStatus.BAD_REQUEST, "the address or the headers are too long");
        }
        if (!request.decoderResult().isSuccess()) {
            return text(HttpResponseStatus.BAD_REQUEST, "not an HTTP request");
        }
        if (HttpUtil.getContentLength(request, 0L) > MAX_BODY_BYTES) {
            return text(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "the request is too long: send it without a body");
        }
        if (!request.method().equals(HttpMethod.GET)) {
            return text(HttpResponseStatus.METHOD_NOT_ALLOWED, "only GET is served here");
        }
        String path = new QueryStringDecoder(request.uri()).rawPath();
        if (path.equals("/metrics")) {
            return text(HttpResponseStatus.OK, pages.metrics());
        }
        if (path.equals("/health")) {
            AdminPages.Health health = pages.health();
            return text(
                    health.isServing()
                            ? HttpResponseStatus.OK
                            : HttpResponseStatus.SERVICE_UNAVAILABLE,
                    health.text());
        }
        return text(
                HttpResponseStatus.NOT_FOUND,
                "there is nothing at " + path + ": see /health and /metrics");
    }

    static FullHttpResponse text(HttpResponseStatus status, String text) {
        String body = text.endsWith("\n") ? text : text + "\n";
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        status,
                        Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, TEXT);
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        return response;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
