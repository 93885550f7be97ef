package io.raftlock.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;

import javax.net.ssl.SSLEngine;

/**
 * A TLS handler whose handshake may fail after the connection has closed. No handler is left then
 * to take the failure, so Netty would log a stack trace each time. Internal, not public API.
 */
public final class TlsHandler extends SslHandler {
    private static final Logger LOG = LoggerFactory.getLogger(TlsHandler.class);

    /**
     * Creates the handler for one connection.
     *
     * @param executor runs the handshake computations
     */
    public TlsHandler(SSLEngine engine, Executor executor) {
        super(engine, executor);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
        if (ctx.isRemoved()) {
            LOG.debug("A handshake failed after its connection had closed", cause);
        } else {
            super.exceptionCaught(ctx, cause);
        }
    }
}
