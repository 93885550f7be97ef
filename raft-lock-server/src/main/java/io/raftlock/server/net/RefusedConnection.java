package io.raftlock.server.net;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

/** Responds to the first request with a refusal, and closes the connection. */
final class RefusedConnection extends SimpleChannelInboundHandler<RequestFrame> {
    private final Response.Refused refusal;

    private RefusedConnection(ErrorCode code, String reason) {
        refusal = new Response.Refused(code, reason);
    }

    static RefusedConnection tlsRequired() {
        return new RefusedConnection(
                ErrorCode.UNSUPPORTED_VERSION,
                "this node accepts only TLS connections: configure TLS in the client");
    }

    static RefusedConnection outOfFileDescriptors() {
        return new RefusedConnection(
                ErrorCode.BUSY,
                "this node has no file descriptors for more connections: close clients, or raise its limit on open files");
    }

    static RefusedConnection connectionLimitReached(int maxConnections) {
        return new RefusedConnection(
                ErrorCode.BUSY,
                "this node has reached its limits.connections of %s: close clients, or raise it"
                        .formatted(maxConnections));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, RequestFrame frame) {
        ctx.writeAndFlush(new ResponseFrame(frame.callId(), refusal))
                .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
