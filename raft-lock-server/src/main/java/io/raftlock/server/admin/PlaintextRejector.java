package io.raftlock.server.admin;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Tells a plaintext caller that the port requires TLS, and closes the connection. */
final class PlaintextRejector extends SimpleChannelInboundHandler<HttpRequest> {
    static void install(ChannelPipeline pipeline) {
        pipeline.replace(AdminConnection.class, null, new PlaintextRejector());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpRequest request) {
        AdminConnection.send(
                ctx,
                AdminConnection.text(
                        HttpResponseStatus.BAD_REQUEST,
                        "this port accepts only HTTPS: use an https:// URL"),
                /* isLast= */ true);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
