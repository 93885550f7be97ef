package io.raftlock.server.raft.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.raftlock.server.wire.ConnectionLog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/** The last handler of a pipeline: closes the connection after any error. */
@ChannelHandler.Sharable
final class CloseOnError extends ChannelInboundHandlerAdapter {
    static final CloseOnError INSTANCE = new CloseOnError();
    static final ConnectionLog CONNECTION_LOG = new ConnectionLog("raft port");

    private static final Logger LOG = LoggerFactory.getLogger(CloseOnError.class);

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        OutboundConnection outbound = ctx.pipeline().get(OutboundConnection.class);
        if (cause instanceof IOException && outbound != null && !outbound.isAccepted()) {
            // A proxy accepts and then resets every connection to a node that is down.
            LOG.debug("{} did not answer", ctx.channel().remoteAddress(), cause);
        } else if (cause instanceof IOException) {
            // Log the address rather than the channel. The first call to Channel.toString() takes
            // 30 ms, which on this thread would delay the detection of a leader's crash.
            LOG.info(
                    "Raft connection with {} lost: {}",
                    ctx.channel().remoteAddress(),
                    cause.toString());
        } else if (cause instanceof DecoderException) {
            Throwable reason = cause.getCause() == null ? cause : cause.getCause();
            CONNECTION_LOG.close(ctx.channel(), "a frame is not valid: " + reason.getMessage());
            return;
        } else {
            LOG.error("Raft connection with {} failed", ctx.channel().remoteAddress(), cause);
        }
        ctx.channel().close();
    }
}
