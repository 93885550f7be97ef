package io.raftlock.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.ConnectionLog;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.Function;

/** Carries a {@link ClientConnection} over a Netty channel. Owned by the channel's event loop. */
final class ClientHandler extends SimpleChannelInboundHandler<RequestFrame> {
    /** Closes connections of the client port, and logs the reason. */
    static final ConnectionLog CONNECTION_LOG = new ConnectionLog("client port");

    private final ConnectionLimit limit;
    private final Function<ClientChannel, ClientConnection> connectionFactory;
    private @Nullable ClientConnection connection;
    private boolean hasFailed;

    ClientHandler(
            ConnectionLimit limit, Function<ClientChannel, ClientConnection> connectionFactory) {
        this.limit = limit;
        this.connectionFactory = connectionFactory;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        connection = connectionFactory.apply(new NettyChannel(ctx.channel(), limit));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (connection != null) {
            connection.closed();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, RequestFrame frame) {
        if (connection != null && !hasFailed) {
            connection.received(frame);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (connection != null) {
            connection.allRead();
        }
        ctx.fireChannelReadComplete();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (hasFailed) {
            return;
        }
        hasFailed = true;
        Throwable reason =
                cause instanceof DecoderException && cause.getCause() != null
                        ? cause.getCause()
                        : cause;
        if (reason instanceof TooLongFrameException) {
            closeMalformed(
                    ctx,
                    "a frame has more than %s bytes: is this a raft-lock client?"
                            .formatted(ProtocolLimits.MAX_FRAME_BYTES));
        } else if (reason instanceof ProtocolException) {
            closeMalformed(ctx, "a frame is not valid: %.200s".formatted(reason.getMessage()));
        } else if (cause instanceof IOException) {
            // Not logged: this happens whenever a client dies.
            ctx.close();
        } else {
            CONNECTION_LOG.close(ctx.channel(), cause.toString());
        }
    }

    /**
     * Sends a refusal and closes the connection. The refusal is a push, because a malformed frame
     * may have no call id.
     */
    private void closeMalformed(ChannelHandlerContext ctx, String message) {
        if (connection != null) {
            Response refusal = new Response.Refused(ErrorCode.MALFORMED, message);
            connection.add(new ResponseFrame(ResponseFrame.PUSH, refusal));
            connection.flushNow();
        }
        CONNECTION_LOG.close(ctx.channel(), message);
    }
}
