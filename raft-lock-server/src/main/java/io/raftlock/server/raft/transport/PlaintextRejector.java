package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.google.protobuf.Message;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;

/**
 * Tells a plaintext caller that the port requires TLS, and closes the connection. This handler
 * replaces the {@link InboundConnection}, which would otherwise still serve the requests read
 * before the close.
 */
final class PlaintextRejector extends SimpleChannelInboundHandler<Frame> {
    private static final Message EXPECTS_TLS =
            InboundConnection.error(
                    RaftError.EACCES,
                    "this node accepts only TLS connections: set \"tls\" on all nodes");

    static void install(ChannelPipeline pipeline) {
        pipeline.replace(InboundConnection.class, null, new PlaintextRejector());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Frame request) {
        ctx.writeAndFlush(Frame.of(request.callId(), EXPECTS_TLS).encode(ctx.alloc()))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
