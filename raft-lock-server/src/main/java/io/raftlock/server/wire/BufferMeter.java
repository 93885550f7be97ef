package io.raftlock.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;

/**
 * Charges a connection's unsent responses and its unfinished request to a {@link BufferBudget}.
 * Owned by the event loop, except for {@link #add} and {@link #isBacklogged}.
 */
public final class BufferMeter extends ChannelDuplexHandler {

    /** What Netty keeps on the heap for each pending write. */
    private static final int WRITE_OVERHEAD_BYTES = 128;

    private final BufferBudget budget;
    private final BufferBudget.Share share;
    private final int maxRequestBytes;
    private int unfinishedBytes;

    private BufferMeter(
            BufferBudget budget, Channel channel, ConnectionLog log, int maxRequestBytes) {
        this.budget = budget;
        this.maxRequestBytes = maxRequestBytes;
        share = budget.newShare(() -> drop(channel, log));
        channel.closeFuture().addListener(closed -> share.close());
    }

    /**
     * Starts to count. The pipeline must begin with its TLS handler, and end with the server's.
     *
     * @param maxRequestBytes the size beyond which the port's decoder keeps nothing of a request
     */
    public static void install(
            BufferBudget budget, Channel channel, ConnectionLog log, int maxRequestBytes) {
        BufferMeter meter = new BufferMeter(budget, channel, log, maxRequestBytes);
        channel.config().setRecvByteBufAllocator(new FairReads(channel, System::nanoTime));
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addAfter(pipeline.firstContext().name(), null, meter);
        pipeline.addBefore(pipeline.lastContext().name(), null, meter.new RequestEnds());
    }

    private static void drop(Channel channel, ConnectionLog log) {
        log.note(
                channel,
                "the node's buffers are full, and it has gone longest without reading, or finishing its request");
        // This skips the TLS handler, which would keep the buffers until its farewell is read.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    /** Counts bytes that wait outside the pipeline, or takes them back if negative. */
    public void add(long bytes) {
        share.add(bytes);
        budget.enforce();
    }

    public boolean isBacklogged() {
        return share.isBacklogged();
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        int bytes =
                WRITE_OVERHEAD_BYTES + (message instanceof ByteBuf buffer ? buffer.capacity() : 0);
        share.add(bytes);
        ctx.write(message, promise.unvoid().addListener(done -> share.advance(bytes)));
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        budget.enforce();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        int bytes =
                Math.min(((ByteBuf) message).readableBytes(), maxRequestBytes - unfinishedBytes);
        unfinishedBytes += bytes;
        share.add(bytes);
        ctx.fireChannelRead(message);
        budget.enforce();
    }

    private final class RequestEnds extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object request) {
            // This is no progress for a client that also has unread responses.
            share.add(-unfinishedBytes);
            unfinishedBytes = 0;
            ctx.fireChannelRead(request);
        }

        /** A buffer that grows gets its memory past the allocator. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof OutOfMemoryError exhausted) {
                Sockets.exhaustionHandler.accept(exhausted);
            }
            ctx.fireExceptionCaught(cause);
        }
    }
}
