package io.raftlock.server.wire;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection on which no complete request arrives in time. Must follow the decoder in the
 * pipeline, so that partial requests do not count. Owned by the event loop.
 */
public final class FirstRequestTimeout extends ChannelInboundHandlerAdapter {
    static final long TIMEOUT_SECONDS = 10;

    private final Runnable onFirstRequest;
    private @Nullable Future<?> timer;

    public FirstRequestTimeout() {
        this(() -> {});
    }

    /**
     * Creates a timeout with a callback.
     *
     * @param onFirstRequest called when the first request arrives
     */
    public FirstRequestTimeout(Runnable onFirstRequest) {
        this.onFirstRequest = onFirstRequest;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        timer = ctx.executor().schedule(() -> ctx.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        ctx.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object request) {
        ctx.pipeline().remove(this);
        onFirstRequest.run();
        ctx.fireChannelRead(request);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
