package io.raftlock.server.api;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpContentException;

/**
 * Aggregates a request body. An oversized body is skipped, and the next handler receives a
 * placeholder request with a failed decoder result.
 */
final class BoundedBody extends HttpObjectAggregator {
    /**
     * The maximum size of a body. A keep-alive for 500 holds with the longest names takes 346 KiB.
     */
    static final int MAX_BYTES = 384 * 1024;

    BoundedBody() {
        super(MAX_BYTES, true);
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage oversized) {

        FullHttpRequest failedRequest =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/");
        failedRequest.setDecoderResult(DecoderResult.failure(new TooLongHttpContentException()));
        ctx.fireChannelRead(failedRequest);
    }
}
