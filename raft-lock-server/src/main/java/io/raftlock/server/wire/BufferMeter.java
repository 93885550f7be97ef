package io.raftlock.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.FixedRecvByteBufAllocator;

/**
 * Charges a connection's unsent responses and its unfinished request to a {@link BufferBudget}.
 * Owned by the event loop, except for {@link #add} and {@link #bytes}.
 */
public final class BufferMeter extends ChannelDuplexHandler {

    /** What Netty keeps on the heap for each pending write. */
    private static final int WRITE_OVERHEAD_BYTES = 128;

    /** A decoder keeps the rest of the last read, uncounted, so reads are small. */
    private static final int READ_BYTES = 2 << 10;

    private final BufferBudget budget;
    private final BufferBudget.Share share;
    private final int maxRequestBytes;
    private int unfinishedBytes;

    /**
     * Creates the meter of a connection, for {@link #install}.
     *
     * @param maxRequestBytes the size beyond which the port's decoder keeps nothing of a request
     */
    public BufferMeter(
            BufferBudget budget, Channel channel, ConnectionLog log, int maxRequestBytes) {
        this.budget = budget;
        this.maxRequestBytes = maxRequestBytes;
        share = budget.newShare(() -> drop(channel, log));
        channel.closeFuture().addListener(closed -> share.close());
    }

    /** Starts to count. The pipeline must begin with its TLS handler, and end with the server's. */
    public void install(ChannelPipeline pipeline, int readsPerTurn) {
        pipeline.channel()
                .config()
                .setRecvByteBufAllocator(
                        new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(readsPerTurn));
        pipeline.addAfter(pipeline.firstContext().name(), null, this);
        pipeline.addBefore(pipeline.lastContext().name(), null, new RequestEnds());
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

    public long bytes() {
        return share.bytes();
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
            share.advance(unfinishedBytes);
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
