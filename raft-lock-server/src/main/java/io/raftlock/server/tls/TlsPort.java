package io.raftlock.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/** TLS on one port of a node. */
public final class TlsPort {
    private final String name;
    private final Function<Channel, SslHandler> handlers;
    private final Duration limit;
    private final boolean takesPlain;
    private final HandshakeLog log;

    /**
     * @param name for log lines
     * @param limit for the first byte, and then for the handshake
     * @param takesPlain whether callers without TLS are served too
     */
    TlsPort(
            String name,
            Function<Channel, SslHandler> handlers,
            Duration limit,
            boolean takesPlain,
            HandshakeLog log) {
        this.name = name;
        this.handlers = handlers;
        this.limit = limit;
        this.takesPlain = takesPlain;
        this.log = log;
    }

    /**
     * Returns the handler that begins a connection, which has to be the first one. The handlers
     * after it see the connection become active when it is secured.
     *
     * @param refusal replaces the handlers that serve callers by one that tells a caller without
     *     TLS what is wrong, if the protocol can
     */
    public ChannelHandler entrance(Consumer<ChannelPipeline> refusal) {
        return new TlsEntrance(this, refusal);
    }

    SslHandler handler(Channel caller) {
        SslHandler handler = handlers.apply(caller);
        handler.setHandshakeTimeoutMillis(limit.toMillis());
        return handler;
    }

    Duration limit() {
        return limit;
    }

    boolean takesPlain() {
        return takesPlain;
    }

    void refused(Channel caller, String reason) {
        log.refused(name, caller, reason);
    }
}
