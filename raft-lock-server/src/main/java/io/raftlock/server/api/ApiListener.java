package io.raftlock.server.api;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpServerCodec;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.gateway.Connector;
import io.raftlock.server.gateway.Links;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.tls.PlainPort;
import io.raftlock.server.tls.TlsPort;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.server.wire.BufferMeter;
import io.raftlock.server.wire.ConnectionLog;
import io.raftlock.server.wire.HttpRules;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Listens on the port of the HTTP API and the console. A single thread owns all of the API's state.
 */
public final class ApiListener implements AutoCloseable {
    private static final ConnectionLog CLOSE_LOG = new ConnectionLog("API port");
    private static final int MAX_CONNECTIONS = 1_024;
    private static final long STOP_TIMEOUT_MILLIS = 1_000;

    private final EventLoopGroup loops = Sockets.loops(1, "api-io");
    private final @Nullable TlsPort tls;
    private final Connections connections;

    private final List<Endpoint> endpoints = new ArrayList<>();
    private final Routes routes;

    /**
     * Creates a listener that is not yet bound.
     *
     * @param tls the node's TLS configuration, or null for plaintext
     */
    public ApiListener(NodeConfig config, ApiNode node, @Nullable NodeTls tls) {
        this.tls = tls == null ? null : tls.apiPort();
        int maxConnections = Math.min(MAX_CONNECTIONS, config.get(ConfigKeys.CONNECTIONS));
        connections = new Connections(maxConnections);
        EventLoop loop = loops.next();
        Connector connector = new Connector(loop, node.gateway());
        Gateway gateway =
                new Gateway(
                        connector,
                        connector::knows,
                        Links.maxFor(config.get(ConfigKeys.CONNECTIONS)));
        endpoints.addAll(new SessionEndpoints(gateway).all());
        // Waiting acquires may use only three quarters of the connections, so that holders can
        // still connect to release their locks.
        endpoints.addAll(new LockEndpoints(gateway, maxConnections - maxConnections / 4).all());
        endpoints.addAll(new OperatorEndpoints(gateway, node).all());
        endpoints.addAll(new HistoryEndpoints(gateway, connector).all());
        endpoints.addAll(new NodeEndpoints(config, node, loop).all());
        routes = new Routes(endpoints, new BrowserGuard(config));
    }

    /**
     * Binds the port and serves it.
     *
     * @throws IOException if the address cannot be bound, for example because it is in use
     */
    public void open(InetSocketAddress address) throws IOException {
        ServerBootstrap bootstrap =
                Sockets.server().group(loops).childHandler(new Initializer(this::accept));
        Sockets.bind(bootstrap, address);
    }

    private void accept(Channel channel) {
        if (!connections.admit(channel)) {
            channel.close();
            return;
        }
        HttpRules rules = new HttpRules(BoundedBody.MAX_BYTES);
        ApiConnection connection = new ApiConnection(routes, connections, rules);
        ChannelHandler tlsOrPlaintextHandler =
                tls == null
                        ? new PlainPort("API port")
                        : tls.entrance(pipeline -> connection.markPlaintext());
        channel.pipeline()
                .addLast(
                        tlsOrPlaintextHandler,
                        new HttpServerCodec(),
                        rules,
                        new BoundedBody(),
                        connection);
        BufferMeter.install(BufferBudget.OF_PROCESS, channel, CLOSE_LOG, BoundedBody.MAX_BYTES);
    }

    List<Endpoint> endpoints() {
        return endpoints;
    }

    /**
     * Closes the port and all connections. Acquires keep their places in the queues, for a retry at
     * another node.
     */
    @Override
    public void close() {
        Sockets.stop(loops).awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
    }
}
