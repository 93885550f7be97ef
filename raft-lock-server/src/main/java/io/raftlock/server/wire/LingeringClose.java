package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection in stages, as RFC 9112, section 9.6 recommends. Closing a socket with unread
 * input resets the connection, and the client can lose the last response. Owned by the event loop.
 */
public final class LingeringClose extends ChannelInboundHandlerAdapter {
    private static final long LINGER_MILLIS = 1_000;

    private LingeringClose() {}

    /** Shuts down the output, and discards input until the client closes or the timeout elapses. */
    public static void begin(Channel channel) {
        if (!(channel instanceof DuplexChannel socket) || !channel.isActive()) {
            channel.close();
            return;
        }
        channel.pipeline().addFirst(new LingeringClose());
        channel.config().setAutoRead(true);
        Future<?> timer =
                channel.eventLoop()
                        .schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            socket.shutdownOutput();
        } else {
            tls.closeOutbound().addListener(future -> socket.shutdownOutput());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        ReferenceCountUtil.release(bytes);
    }
}
