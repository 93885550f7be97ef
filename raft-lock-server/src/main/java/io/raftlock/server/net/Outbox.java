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
 * Frames that wait to be written to one connection. Any thread adds. Waiting frames are written in
 * one buffer, so that many answers cost one system call, either by the connection's event loop or
 * by a thread that saves the time to wake it.
 */
final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** A client that does not read while this many gather is disconnected; it can attach again. */
    static final int MAX_WAITING_FRAMES = 65_536;

    private static final int MAX_UNSENT_BYTES = 16 * 1024 * 1024;
    private static final int BYTES_PER_FRAME = 64;
    private static final int MAX_FRAMES_PER_BUFFER = 1_024;

    private final Channel channel;
    private final SocketWriter writer;
    private final Runnable answered;
    private final Queue<ResponseFrame> frames = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();

    /**
     * Makes the outbox of that channel, which must be secured already.
     *
     * @param answered run for each answer (not push) that was written, by any thread
     */
    Outbox(Channel channel, Runnable answered) {
        this.channel = channel;
        this.writer = SocketWriter.of(channel);
        this.answered = answered;
    }

    /** Adds a frame for the next flush. */
    void add(ResponseFrame frame) {
        if (waiting.incrementAndGet() <= MAX_WAITING_FRAMES) {
            frames.add(frame);
        } else {
            overflow();
        }
    }

    /** Has the event loop write all frames that were added before this call. */
    void flush() {
        if (scheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::writeScheduled);
            } catch (RejectedExecutionException stopped) {
                // The node stops, and has closed all connections.
                scheduled.set(false);
            }
        }
    }

    private void writeScheduled() {
        scheduled.set(false);
        flushNow();
    }

    /** Writes all frames that were added before this call, on the calling thread. */
    synchronized void flushNow() {
        ResponseFrame next = hasOverflowed.get() ? null : frames.poll();
        while (next != null) {
            int count = Math.min(waiting.get(), MAX_FRAMES_PER_BUFFER);
            ByteBuf buffer = channel.alloc().buffer(count * BYTES_PER_FRAME);
            while (next != null
                    && buffer.readableBytes() < MAX_FRAMES_PER_BUFFER * BYTES_PER_FRAME) {
                writeOne(next, buffer);
                next = frames.poll();
            }
            writer.send(buffer, () -> {});
            if (writer.waitingBytes() > MAX_UNSENT_BYTES) {
                overflow();
                return;
            }
        }
    }

    private void overflow() {
        if (hasOverflowed.compareAndSet(false, true)) {
            ClientHandler.CLOSED.close(channel, "it reads its responses too slowly");
        }
    }

    private void writeOne(ResponseFrame frame, ByteBuf buffer) {
        waiting.decrementAndGet();
        int start = buffer.writerIndex();
        try {
            FramePipeline.writeFrame(frame, buffer);
        } catch (RuntimeException unwritable) {
            // This must cost only this client its connection. The caller may be the apply thread.
            buffer.writerIndex(start);
            LOG.warn(
                    "closed the connection from {}: a response of type {} cannot be encoded",
                    channel.remoteAddress(),
                    frame.response().kind(),
                    unwritable);
            channel.close();
        }
        if (!frame.isPush()) {
            answered.run();
        }
    }
}
