package io.raftlock.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.tls.PeerCertificate;
import io.raftlock.server.wire.BufferMeter;
import io.raftlock.server.wire.CoalescedTask;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.SocketWriter;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

/**
 * A client's socket, with its outgoing frames. Any thread may add frames. They are written in one
 * buffer, so that many responses cost one system call. {@link #flush} leaves the write to the event
 * loop; {@link #flushNow} writes on the calling thread, which avoids waking the loop.
 */
final class NettyChannel implements ClientChannel {

    private final Channel channel;
    private final SocketWriter writer;
    private final ConnectionLimit limit;
    private final BufferMeter meter;
    private final CoalescedTask flushOnLoop;

    /** Held while writing, so that buffers stay in order and adding need not wait. */
    private final Object writing = new Object();

    /** Guarded by this object. */
    private @Nullable ByteBuf frames;

    /** Wraps a metered channel whose TLS handshake, if any, is complete. */
    NettyChannel(Channel channel, ConnectionLimit limit) {
        this.limit = limit;
        this.channel = channel;
        this.writer = SocketWriter.of(channel);
        meter = channel.pipeline().get(BufferMeter.class);
        flushOnLoop = new CoalescedTask(channel.eventLoop(), this::flushNow);
        channel.closeFuture().addListener(closed -> ReferenceCountUtil.release(take()));
    }

    @Override
    public String address() {
        return String.valueOf(channel.remoteAddress());
    }

    @Override
    public String certificateName() {
        return PeerCertificate.commonName(channel).orElse("");
    }

    @Override
    public boolean isEncrypted() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public void setSpare(boolean isSpare) {
        limit.setSpare(channel, isSpare);
    }

    @Override
    public boolean isBacklogged() {
        return meter.isBacklogged();
    }

    @Override
    public Runnable schedule(Runnable task, long delayMillis) {
        return Sockets.schedule(channel, task, delayMillis);
    }

    @Override
    public void close() {
        channel.close();
    }

    /** Encodes the frame at once, so that its size is known. */
    @Override
    public void add(ResponseFrame frame) {
        meter.add(encode(frame));
    }

    /** Returns the size of the frame, or 0 if the connection has closed. */
    private synchronized int encode(ResponseFrame frame) {
        if (!channel.isOpen()) {
            return 0;
        }
        frames = frames == null ? channel.alloc().buffer() : frames;
        int start = frames.writerIndex();
        FramePipeline.writeFrame(frame, frames);
        return frames.writerIndex() - start;
    }

    private synchronized @Nullable ByteBuf take() {
        ByteBuf taken = frames;
        frames = null;
        return taken;
    }

    @Override
    public void flush() {
        flushOnLoop.request();
    }

    @Override
    public void flushNow() {
        synchronized (writing) {
            ByteBuf buffer = take();
            if (buffer != null) {
                // The meter counts what the socket does not take.
                meter.add(-buffer.readableBytes());
                writer.send(buffer, () -> {});
            }
        }
    }
}
