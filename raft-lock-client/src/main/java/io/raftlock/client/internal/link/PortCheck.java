package io.raftlock.client.internal.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * The first handler of a connection, until the first bytes arrive. Recognizes ports that are not
 * for clients: a node has up to three ports.
 */
final class PortCheck extends ChannelInboundHandlerAdapter {
    static final String WRONG_PORT =
            "does not speak the client protocol; clients need the client address of a node";

    private static final String HTTP =
            "speaks HTTP, as the admin address of a node; clients need its client address";

    private static final String CLOSED =
            "closed the connection without an answer, as the raft address of a node does; clients need its client address";

    private static final String CLOSED_TLS =
            "closed the connection without an answer, as a node without TLS does";

    private static final String TLS =
            "speaks TLS, which this client is not configured for; give its builder tls(...)";

    /** The first byte of what a TLS server says to a caller without TLS. */
    private static final byte TLS_ALERT = 21;

    /** "HTTP", the first bytes of every HTTP response. */
    private static final int HTTP_BYTES = 0x48545450;

    private final boolean isEncrypted;
    private final Consumer<String> onWrongPort;

    PortCheck(boolean isEncrypted, Consumer<String> onWrongPort) {
        this.isEncrypted = isEncrypted;
        this.onWrongPort = onWrongPort;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (bytes.readableBytes() >= Integer.BYTES
                && bytes.getInt(bytes.readerIndex()) == HTTP_BYTES) {
            bytes.release();
            onWrongPort.accept(HTTP);
        } else if (!isEncrypted
                && bytes.isReadable()
                && bytes.getByte(bytes.readerIndex()) == TLS_ALERT) {
            bytes.release();
            onWrongPort.accept(TLS);
        } else {
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        onWrongPort.accept(isEncrypted ? CLOSED_TLS : CLOSED);
    }

    /**
     * A port may close before it has read everything: the connection is then reset, and {@link
     * #channelInactive} follows.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException)) {
            ctx.fireExceptionCaught(cause);
        }
    }
}
