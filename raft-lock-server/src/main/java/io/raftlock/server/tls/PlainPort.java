package io.raftlock.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;

import java.util.Objects;

/** The first handler on a plaintext port. Logs and closes connections that attempt TLS. */
public final class PlainPort extends ChannelInboundHandlerAdapter {
    /**
     * The key of the port's handshake log. The log is an attribute of the listening channel, so
     * that nodes in one JVM do not suppress each other's warnings.
     */
    private static final AttributeKey<HandshakeLog> HANDSHAKE_LOG =
            AttributeKey.valueOf(PlainPort.class, "callers");

    private final String name;

    /**
     * Creates the handler for one connection.
     *
     * @param name the port's name, for logs
     */
    public PlainPort(String name) {
        this.name = name;
    }

    private static HandshakeLog logOf(Channel caller) {
        Attribute<HandshakeLog> log =
                Objects.requireNonNullElse(caller.parent(), caller).attr(HANDSHAKE_LOG);
        log.compareAndSet(null, new HandshakeLog());
        return log.get();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (bytes.isReadable()
                && bytes.getByte(bytes.readerIndex()) == TlsDetector.HANDSHAKE_RECORD_TYPE) {
            bytes.release();
            logOf(ctx.channel())
                    .refused(
                            name,
                            ctx.channel(),
                            "speaks TLS, which this node is not configured for");
            ctx.close();
        } else {
            ctx.fireChannelRead(bytes);
            ctx.pipeline().remove(this);
        }
    }
}
