package io.raftlock.server.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.raftlock.tls.TlsFailure;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * TLS for outbound connections to other nodes. While TLS is optional, falls back to plaintext for a
 * node that does not support it. For use by any thread.
 */
public final class TlsLinks {
    /** Creates the TLS handler for a connection. */
    interface HandlerFactory {
        SslHandler handler(ByteBufAllocator allocator, String host, int port);
    }

    private final HandlerFactory handlerFactory;
    private final boolean isOptional;
    private final HandshakeLog log;

    /** The addresses whose next connection uses plaintext. */
    private final Set<String> plaintextAddresses = ConcurrentHashMap.newKeySet();

    TlsLinks(HandlerFactory handlerFactory, boolean isOptional, HandshakeLog log) {
        this.handlerFactory = handlerFactory;
        this.isOptional = isOptional;
        this.log = log;
    }

    /**
     * Adds TLS to the pipeline of a new connection to the given node, unless the connection must
     * fall back to plaintext.
     */
    public void secure(ChannelPipeline pipeline, String host, int port) {
        String node = host + ":" + port;
        if (plaintextAddresses.contains(node)) {
            pipeline.addLast(new RetryTlsAfterClose(node));
            return;
        }
        String unbracketedHost = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        pipeline.addLast(handlerFactory.handler(pipeline.channel().alloc(), unbracketedHost, port));
        pipeline.addLast(new TlsFailureHandler(node));
    }

    /** Logs a connection's TLS failure, or makes the next connection fall back to plaintext. */
    private final class TlsFailureHandler extends ChannelDuplexHandler {
        private final String node;

        /**
         * A handshake that this node abandons, as after a leader change, says nothing about the
         * other.
         */
        private boolean isClosedLocally;

        TlsFailureHandler(String node) {
            this.node = node;
        }

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            isClosedLocally = true;
            ctx.close(promise);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake
                    && !handshake.isSuccess()
                    && !isClosedLocally) {
                boolean isClosed = TlsFailure.isClosed(handshake.cause());
                if (isClosed && isOptional) {
                    plaintextAddresses.add(node);
                } else {
                    log.notConnected(
                            node,
                            TlsFailure.sentence(handshake.cause())
                                    + (isClosed
                                            ? ", as a node does when it is starting, stopping or has no TLS"
                                            : ""));
                }
            }
            ctx.fireUserEventTriggered(event);
        }

        /**
         * Closes the connection after a TLS failure. In TLS 1.3, the other end may refuse a
         * certificate even after the handshake.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (!TlsFailure.isCause(cause)) {
                ctx.fireExceptionCaught(cause);
                return;
            }
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            if (tls != null && tls.handshakeFuture().isSuccess()) {
                log.notConnected(node, TlsFailure.sentence(cause));
            }
            ctx.close();
        }
    }

    /**
     * Makes the next connection try TLS again, since the node may have restarted with TLS enabled.
     */
    private final class RetryTlsAfterClose extends ChannelInboundHandlerAdapter {
        private final String node;

        RetryTlsAfterClose(String node) {
            this.node = node;
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            plaintextAddresses.remove(node);
            ctx.fireChannelInactive();
        }
    }
}
