package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.concurrent.TimeUnit;

/**
 * Stops reading requests while the peer is not reading its responses, and closes the connection if
 * the stall persists. Owned by the event loop.
 */
public final class Backpressure extends ChannelInboundHandlerAdapter {
    static final long STALL_SECONDS = 30;

    private final ConnectionLog log;
    private Runnable stopTimer = () -> {};

    public Backpressure(ConnectionLog log) {
        this.log = log;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        Channel channel = ctx.channel();
        boolean isWritable = channel.isWritable();
        channel.config().setAutoRead(isWritable);
        stopTimer.run();
        if (!isWritable && channel.isOpen()) {
            stopTimer =
                    Sockets.schedule(
                            channel,
                            () -> closeStalled(channel),
                            TimeUnit.SECONDS.toMillis(STALL_SECONDS));
        }
        ctx.fireChannelWritabilityChanged();
    }

    private void closeStalled(Channel channel) {
        log.close(channel, "it has not read its responses for %s s".formatted(STALL_SECONDS));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        stopTimer.run();
    }
}
