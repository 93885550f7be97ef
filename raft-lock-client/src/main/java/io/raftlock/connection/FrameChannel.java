package io.raftlock.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * Exchanges frames with one node over a Netty channel, with or without TLS. All frames sent in one
 * iteration of the event loop are written together. Confined to that event loop.
 */
public class FrameChannel {
    private static final int INITIAL_BUFFER_BYTES = 4 * 1024;

    /** The buffer size above which frames are flushed immediately. */
    private static final int FLUSH_THRESHOLD_BYTES = 64 * 1024;

    private final EventLoop loop;
    private final Listener listener;
    private @Nullable Channel channel;
    private @Nullable SslHandler tls;
    private @Nullable ByteBuf writeBuffer;
    private @Nullable Throwable failure;
    private boolean hasReceivedBytes;
    private boolean isFlushScheduled;
    private boolean isClosed;

    /** Receives the events of a channel. */
    public interface Listener {
        /** The connection is established, and the TLS handshake is complete if there is one. */
        void connected();

        void received(ResponseFrame frame);

        /** The connection failed or was closed. This is the last event. */
        void closed(String reason);
    }

    public FrameChannel(EventLoop loop, Listener listener) {
        this.loop = loop;
        this.listener = listener;
    }

    /**
     * Starts connecting. No callback runs before this method returns.
     *
     * @param bootstrap a bootstrap with the remote address set; this method sets its event loop and
     *     handler
     * @param tlsInitializer adds the TLS handlers, if any
     * @param onConnectFailure called if the attempt fails; must try another address or call {@link
     *     #fail}
     */
    public void connect(
            Bootstrap bootstrap,
            Consumer<Channel> tlsInitializer,
            Consumer<Throwable> onConnectFailure) {
        ChannelInitializer<Channel> handlers =
                new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel newChannel) {
                        channel = newChannel;
                        newChannel.pipeline().addLast(new PortCheck());
                        tlsInitializer.accept(newChannel);
                        tls = newChannel.pipeline().get(SslHandler.class);
                        FramePipeline.addClientHandlers(newChannel.pipeline());
                        newChannel.pipeline().addLast(new Receiver());
                    }
                };
        ChannelFuture connectFuture = bootstrap.group(loop).handler(handlers).connect();
        if (connectFuture.cause() != null) {
            // After an immediate failure, such as too many open files, Netty would run the
            // future's listeners on a thread other than the loop.
            loop.execute(() -> onConnectFailure.accept(connectFuture.cause()));
            return;
        }
        connectFuture.addListener(
                attempt -> {
                    if (!attempt.isSuccess()) {
                        onConnectFailure.accept(attempt.cause());
                    } else if (tls == null && !isClosed) {
                        listener.connected();
                    }
                });
    }

    public void send(RequestFrame frame) {
        if (isClosed || channel == null) {
            return;
        }
        if (writeBuffer == null) {
            writeBuffer = channel.alloc().ioBuffer(INITIAL_BUFFER_BYTES);
        }
        FramePipeline.writeFrame(frame, writeBuffer);
        if (writeBuffer.readableBytes() > FLUSH_THRESHOLD_BYTES) {
            flush();
        } else if (!isFlushScheduled) {
            // Flush after the tasks already queued on the loop, which may have more to send.
            isFlushScheduled = true;
            loop.execute(this::flush);
        }
    }

    private void flush() {
        isFlushScheduled = false;
        ByteBuf frames = writeBuffer;
        writeBuffer = null;
        if (frames == null) {
            return;
        }
        if (isClosed || channel == null) {
            frames.release();
        } else {
            channel.writeAndFlush(frames);
        }
    }

    /** Whether a client certificate was presented to the node. */
    public boolean showsCertificate() {
        return tls != null && tls.engine().getSession().getLocalCertificates() != null;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Returns the exception that closed the channel, if one did. */
    public @Nullable Throwable failure() {
        return failure;
    }

    /** Closes the channel without telling the listener. */
    public void close() {
        // Buffered frames, such as a request to close the session, are still sent.
        flush();
        isClosed = true;
        if (channel != null) {
            channel.close();
        }
    }

    /** Closes the channel, and tells the listener why. */
    public void fail(Throwable cause) {
        fail(FailureText.of(cause), cause);
    }

    void fail(String reason, @Nullable Throwable cause) {
        if (!isClosed) {
            isClosed = true;
            failure = cause;
            close();
            listener.closed(reason);
        }
    }

    /** Checks the first bytes received for signs of a wrong port, then removes itself. */
    private final class PortCheck extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            hasReceivedBytes = true;
            ByteBuf bytes = (ByteBuf) message;
            String wrongPortMessage = FailureText.ofFirstBytes(bytes, tls != null);
            if (wrongPortMessage == null) {
                ctx.pipeline().remove(this);
                ctx.fireChannelRead(bytes);
            } else {
                bytes.release();
                fail(wrongPortMessage, null);
            }
        }
    }

    private final class Receiver extends SimpleChannelInboundHandler<ResponseFrame> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ResponseFrame frame) {
            if (!isClosed) {
                listener.received(frame);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && !isClosed) {
                if (handshake.isSuccess()) {
                    listener.connected();
                } else {
                    exceptionCaught(ctx, handshake.cause());
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail(
                    hasReceivedBytes
                            ? "closed by the node"
                            : FailureText.ofSilentClose(tls != null),
                    null);
        }

        /**
         * Fails the channel. A reset before the first byte arrives is reported as a close without
         * an answer, because TCP resets the connection when a peer closes it with unread input.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (!hasReceivedBytes && cause instanceof IOException && !TlsFailure.isCause(cause)) {
                fail(FailureText.ofSilentClose(tls != null), cause);
            } else {
                fail(cause);
            }
        }
    }
}
