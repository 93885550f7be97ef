package io.raftlock.server.admin;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.raftlock.server.tls.PlainPort;
import io.raftlock.server.tls.TlsPort;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.server.wire.BufferMeter;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.FileDescriptors;
import io.raftlock.server.wire.FirstRequestTimeout;
import io.raftlock.server.wire.HttpRules;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** The HTTP port for health and metrics. It is served by a single thread. */
public final class AdminListener implements AutoCloseable {
    static final int MAX_CONNECTIONS = 256;
    private static final int IDLE_SECONDS = 30;
    private static final long STOP_TIMEOUT_MILLIS = 500;

    private final EventLoopGroup loop = Sockets.loops(1, "admin-io");

    /** The connection limit. This port does not authenticate, so any connection may be evicted. */
    private final ConnectionLimit limit =
            new ConnectionLimit(
                    MAX_CONNECTIONS,
                    AdminConnection.CONNECTION_LOG,
                    FileDescriptors.Use.MONITORING::admit);

    /**
     * Binds the port and serves it.
     *
     * @param tls the port's TLS configuration, or null for plaintext
     * @throws IOException if the address cannot be bound, for example because it is in use
     */
    public void open(InetSocketAddress address, AdminPages pages, @Nullable TlsPort tls)
            throws IOException {
        ServerBootstrap bootstrap =
                Sockets.server()
                        .group(loop)
                        .childHandler(new Initializer(channel -> accept(channel, pages, tls)));
        Sockets.bind(bootstrap, address);
    }

    void accept(Channel channel, AdminPages pages, @Nullable TlsPort tls) {
        if (!limit.admit(channel, System.nanoTime())) {
            AdminConnection.CONNECTION_LOG.close(
                    channel, "%s connections are already open".formatted(limit.count()));
            return;
        }
        HttpRules rules = new HttpRules(AdminConnection.MAX_BODY_BYTES);
        AdminConnection connection = new AdminConnection(pages, rules);
        ChannelHandler tlsDetector =
                tls == null
                        ? new PlainPort("HTTP port")
                        : tls.entrance(pipeline -> connection.markPlaintext());
        channel.pipeline()
                .addLast(
                        tlsDetector,
                        new HttpServerCodec(),
                        rules,
                        // The timeout handlers come after the decoder, so that a partial request
                        // does not count as activity.
                        new FirstRequestTimeout(),
                        new ReadTimeoutHandler(IDLE_SECONDS),
                        connection);
        BufferMeter.install(
                BufferBudget.OF_PROCESS,
                channel,
                AdminConnection.CONNECTION_LOG,
                AdminConnection.MAX_BODY_BYTES);
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        loop.shutdownGracefully(0, STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * STOP_TIMEOUT_MILLIS);
    }
}
