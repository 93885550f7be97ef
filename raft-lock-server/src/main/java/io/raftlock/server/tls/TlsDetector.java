package io.raftlock.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The first handler on a TLS port, which tells TLS from plaintext by the first byte. Later handlers
 * do not see a TLS connection, and so send nothing, until its handshake has succeeded. Owned by the
 * event loop.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {
    /**
     * The first byte of every TLS connection; protocol frames and HTTP requests never begin with
     * it.
     */
    static final byte HANDSHAKE_RECORD_TYPE = 22;

    private final TlsPort port;
    private final Consumer<ChannelPipeline> refusePlaintext;
    private @Nullable Future<?> timer;
    private boolean hasReceivedFirstByte;

    TlsDetector(TlsPort port, Consumer<ChannelPipeline> refusePlaintext) {
        this.port = port;
        this.refusePlaintext = refusePlaintext;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        timer =
                ctx.executor()
                        .schedule(
                                () -> ctx.close(),
                                port.timeout().toMillis(),
                                TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (hasReceivedFirstByte || !bytes.isReadable()) {
            ctx.fireChannelRead(bytes);
            return;
        }
        hasReceivedFirstByte = true;
        if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD_TYPE) {
            stopTimer();
            ctx.pipeline().addFirst(port.handler(ctx.channel()));
            ctx.pipeline().fireChannelRead(bytes);
        } else if (port.allowsPlaintext()) {
            activate(ctx);
            ctx.fireChannelRead(bytes);
        } else {
            port.refused(ctx.channel(), "does not speak TLS, which this node is configured for");
            refusePlaintext.accept(ctx.pipeline());
            ctx.fireChannelRead(bytes);
        }
    }

    private void activate(ChannelHandlerContext ctx) {
        stopTimer();
        ctx.fireChannelActive();
        ctx.pipeline().remove(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            ctx.fireUserEventTriggered(event);
        } else if (handshake.isSuccess()) {
            activate(ctx);
        } else if (!TlsFailure.isClosed(handshake.cause())) {
            // A mere close is not logged: clients connect to several nodes at once and drop the
            // connections they do not need.
            port.refused(ctx.channel(), TlsFailure.sentence(handshake.cause()));
        }
    }

    /** Does not propagate the event, because later handlers never saw the channel become active. */
    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimer();
    }

    /** Closes the connection. Handshake failures are logged by {@link #userEventTriggered}. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
