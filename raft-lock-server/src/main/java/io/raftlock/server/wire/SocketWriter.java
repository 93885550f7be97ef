package io.raftlock.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.channels.SocketChannel;

/**
 * Writes to a connection from any thread. The calling thread writes to the socket itself, as waking
 * the event loop takes longer than writing. Bytes that the socket does not accept immediately are
 * queued on the loop, as are all later writes until that queue has drained.
 *
 * <p>All writes to the connection must go through its one writer.
 */
public final class SocketWriter {
    private final Channel channel;

    /** The socket, or null if the channel's handlers must process what is sent. */
    private final @Nullable SocketChannel socket;

    private int queuedBuffers;
    private long queuedBytes;

    private SocketWriter(Channel channel, @Nullable SocketChannel socket) {
        this.channel = channel;
        this.socket = socket;
    }

    /**
     * Returns a writer for a channel whose pipeline is fully set up. The writer never bypasses TLS.
     */
    public static SocketWriter of(Channel channel) {
        boolean canBypassPipeline = channel.pipeline().get(SslHandler.class) == null;
        return canBypassPipeline ? past(channel) : through(channel);
    }

    /**
     * Returns a writer that bypasses the pipeline and writes directly to the socket. It is for a
     * channel whose handlers do not transform outgoing bytes.
     */
    public static SocketWriter past(Channel channel) {
        return new SocketWriter(
                channel, channel instanceof SharedSocket shared ? shared.socket() : null);
    }

    /**
     * Returns a writer that writes through the pipeline, for a channel whose handlers transform
     * outgoing bytes, as TLS does.
     */
    public static SocketWriter through(Channel channel) {
        return new SocketWriter(channel, null);
    }

    /**
     * Sends the bytes after all earlier ones, and releases them. If that fails, closes the
     * connection.
     *
     * @param whenDone runs when the bytes have been written or never will be, on this thread or the
     *     event loop
     */
    public void send(ByteBuf bytes, Runnable whenDone) {
        boolean isDone;
        try {
            isDone = writeOrQueue(bytes, whenDone);
        } catch (IOException broken) {
            channel.close();
            isDone = true;
        }
        if (isDone) {
            bytes.release();
            whenDone.run();
        }
    }

    /** Returns the number of bytes waiting to be written. */
    public synchronized long waitingBytes() {
        return queuedBytes;
    }

    /**
     * Writes as much as possible directly, and queues the rest on the event loop. Returns true if
     * nothing was queued, in which case the caller must release the buffer and run {@code
     * whenDone}.
     */
    private synchronized boolean writeOrQueue(ByteBuf bytes, Runnable whenDone) throws IOException {
        if (socket == null && !channel.isOpen()) {
            // The event loop may have stopped, in which case Netty would log every write.
            return true;
        }
        if (socket != null && queuedBuffers == 0) {
            bytes.skipBytes(socket.write(bytes.nioBuffer()));
            if (!bytes.isReadable()) {
                return true;
            }
        }
        queueOnLoop(bytes, whenDone);
        return false;
    }

    private void queueOnLoop(ByteBuf bytes, Runnable whenDone) {
        int length = bytes.readableBytes();
        queuedBuffers++;
        queuedBytes += length;
        writeOnLoop(bytes)
                .addListener(
                        done -> {
                            writeCompleted(length);
                            whenDone.run();
                            if (!done.isSuccess()) {
                                channel.close();
                            }
                        });
    }

    /**
     * Writes through the event loop. Must be called in the order in which the buffers are to be
     * sent.
     */
    private ChannelFuture writeOnLoop(ByteBuf bytes) {
        EventLoop loop = channel.eventLoop();
        if (queuedBuffers == 1 || !loop.inEventLoop()) {
            return channel.writeAndFlush(bytes);
        }
        // On the loop, a direct write would overtake the buffers that other threads have queued
        // there.
        ChannelPromise written = channel.newPromise();
        loop.execute(() -> channel.writeAndFlush(bytes, written));
        return written;
    }

    private synchronized void writeCompleted(int length) {
        queuedBuffers--;
        queuedBytes -= length;
    }
}
