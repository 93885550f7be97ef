package io.raftlock.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.wire.SocketWriter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The outgoing frames of one connection. Any thread may add frames. They are written in one buffer,
 * so that many responses cost one system call. {@link #flush} leaves the write to the event loop;
 * {@link #flushNow} writes on the calling thread, which avoids waking the loop.
 */
final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** A client whose backlog exceeds this many frames is disconnected; it can attach again. */
    static final int MAX_WAITING_FRAMES = 65_536;

    private static final int MAX_UNSENT_BYTES = 16 * 1024 * 1024;
    private static final int ESTIMATED_FRAME_BYTES = 64;
    private static final int MAX_FRAMES_PER_BUFFER = 1_024;

    private final Channel channel;
    private final SocketWriter writer;
    private final Runnable onResponseWritten;
    private final Queue<ResponseFrame> frames = new ConcurrentLinkedQueue<>();
    private final AtomicInteger frameCount = new AtomicInteger();
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();

    /**
     * Creates the outbox of a channel whose TLS handshake, if any, is complete.
     *
     * @param onResponseWritten called, on any thread, for each response written, excluding pushes
     */
    Outbox(Channel channel, Runnable onResponseWritten) {
        this.channel = channel;
        this.writer = SocketWriter.of(channel);
        this.onResponseWritten = onResponseWritten;
    }

    /** Adds a frame for the next flush. */
    void add(ResponseFrame frame) {
        if (frameCount.incrementAndGet() <= MAX_WAITING_FRAMES) {
            frames.add(frame);
        } else {
            closeOnOverflow();
        }
    }

    /** Asks the event loop to write all frames added before this call. */
    void flush() {
        if (isFlushScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::runScheduledFlush);
            } catch (RejectedExecutionException stopped) {
                // The node is shutting down and has closed all connections.
                isFlushScheduled.set(false);
            }
        }
    }

    private void runScheduledFlush() {
        isFlushScheduled.set(false);
        flushNow();
    }

    /** Writes all frames that were added before this call, on the calling thread. */
    synchronized void flushNow() {
        ResponseFrame next = hasOverflowed.get() ? null : frames.poll();
        while (next != null) {
            int count = Math.min(frameCount.get(), MAX_FRAMES_PER_BUFFER);
            ByteBuf buffer = channel.alloc().buffer(count * ESTIMATED_FRAME_BYTES);
            while (next != null
                    && buffer.readableBytes() < MAX_FRAMES_PER_BUFFER * ESTIMATED_FRAME_BYTES) {
                encodeFrame(next, buffer);
                next = frames.poll();
            }
            writer.send(buffer, () -> {});
            if (writer.waitingBytes() > MAX_UNSENT_BYTES) {
                closeOnOverflow();
                return;
            }
        }
    }

    private void closeOnOverflow() {
        if (hasOverflowed.compareAndSet(false, true)) {
            ClientHandler.CONNECTION_LOG.close(channel, "it reads its responses too slowly");
        }
    }

    private void encodeFrame(ResponseFrame frame, ByteBuf buffer) {
        frameCount.decrementAndGet();
        int start = buffer.writerIndex();
        try {
            FramePipeline.writeFrame(frame, buffer);
        } catch (RuntimeException unwritable) {
            // Fail only this connection: the calling thread may be the apply thread.
            buffer.writerIndex(start);
            LOG.warn(
                    "closed the connection from {}: a response of type {} cannot be encoded",
                    channel.remoteAddress(),
                    frame.response().kind(),
                    unwritable);
            channel.close();
        }
        if (!frame.isPush()) {
            onResponseWritten.run();
        }
    }
}
