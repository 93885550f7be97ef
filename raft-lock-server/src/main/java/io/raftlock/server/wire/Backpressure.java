package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Stops reading requests while the peer is not reading its responses, and closes the connection if
 * the stall persists. Owned by the event loop.
 */
public final class Backpressure extends ChannelInboundHandlerAdapter {
    static final long STALL_SECONDS = 30;

    private final ConnectionLog log;
    private @Nullable Future<?> timer;

    public Backpressure(ConnectionLog log) {
        this.log = log;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        Channel channel = ctx.channel();
        boolean isWritable = channel.isWritable();
        channel.config().setAutoRead(isWritable);
        stopTimer();
        if (!isWritable && channel.isOpen()) {
            timer =
                    ctx.executor()
                            .schedule(() -> closeStalled(channel), STALL_SECONDS, TimeUnit.SECONDS);
        }
        ctx.fireChannelWritabilityChanged();
    }

    private void closeStalled(Channel channel) {
        log.close(channel, "it has not read its responses for %d s".formatted(STALL_SECONDS));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        stopTimer();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
