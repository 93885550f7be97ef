package io.raftlock.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/** TLS on one port of a node. */
public final class TlsPort {
    private final String name;
    private final Function<Channel, SslHandler> handlerFactory;
    private final Duration timeout;
    private final boolean allowsPlaintext;
    private final HandshakeLog log;

    /**
     * Creates the TLS configuration of a port.
     *
     * @param name the port's name, for logs
     * @param timeout the timeout for the first byte, and again for the handshake
     * @param allowsPlaintext whether callers without TLS are also served
     */
    TlsPort(
            String name,
            Function<Channel, SslHandler> handlerFactory,
            Duration timeout,
            boolean allowsPlaintext,
            HandshakeLog log) {
        this.name = name;
        this.handlerFactory = handlerFactory;
        this.timeout = timeout;
        this.allowsPlaintext = allowsPlaintext;
        this.log = log;
    }

    /**
     * Returns the handler that must come first in a new connection's pipeline. It detects TLS and
     * starts the handshake. Later handlers see the channel become active once it is secured.
     *
     * @param refusePlaintext called when a plaintext caller is refused. It replaces the handlers
     *     that serve requests with one that explains the refusal, if the protocol allows
     */
    public ChannelHandler entrance(Consumer<ChannelPipeline> refusePlaintext) {
        return new TlsDetector(this, refusePlaintext);
    }

    SslHandler handler(Channel caller) {
        SslHandler handler = handlerFactory.apply(caller);
        handler.setHandshakeTimeoutMillis(timeout.toMillis());
        handler.sslCloseFuture()
                .addListener(
                        closed -> {
                            if (closed.isSuccess()) {
                                // After the current read, so that the requests before the alert are
                                // handled first.
                                caller.eventLoop().execute(() -> endInput(caller));
                            }
                        });
        return handler;
    }

    /**
     * Treats TLS's close_notify like the end of TCP input. Some callers keep their socket open
     * until the node answers it.
     */
    private static void endInput(Channel caller) {
        if (Boolean.TRUE.equals(caller.config().getOption(ChannelOption.ALLOW_HALF_CLOSURE))) {
            caller.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            caller.close();
        }
    }

    Duration timeout() {
        return timeout;
    }

    boolean allowsPlaintext() {
        return allowsPlaintext;
    }

    /** Logs that the caller's connection was refused. */
    void refused(Channel caller, String reason) {
        log.refused(name, caller, reason);
    }
}
