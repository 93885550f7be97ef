package io.raftlock.server.api;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpServerCodec;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.server.config.ServerConfig;
import io.raftlock.server.gateway.Connector;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.tls.PlainPort;
import io.raftlock.server.tls.TlsPort;
import io.raftlock.server.wire.HttpRules;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** The port of the HTTP API and the console. One thread owns all that is behind it. */
public final class ApiListener implements AutoCloseable {
    private static final int MAX_CONNECTIONS = 1_024;
    private static final long STOP_MILLIS = 1_000;

    private final EventLoopGroup loops = Sockets.loops(1, "api-io");
    private final @Nullable TlsPort tls;
    private final Connections connections;
    private final LargeBodies largeBodies = new LargeBodies();
    private final Connector connector;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private final Routes routes;

    /**
     * Makes the listener.
     *
     * @param tls null for a node without it
     */
    public ApiListener(ServerConfig config, ApiNode node, @Nullable NodeTls tls) {
        this.tls = tls == null ? null : tls.apiPort();
        int most = Math.min(MAX_CONNECTIONS, config.limits().connections());
        connections = new Connections(most);
        EventLoop loop = loops.next();
        connector = new Connector(loop, node.gateway(), tls == null ? null : tls.anonymousLinks());
        int links = Math.max(1, config.limits().connections() / (ProtocolLimits.MAX_MEMBERS + 1));
        // The links of all members together leave the leader room for other clients.
        Gateway gateway = new Gateway(connector, new Links(node.gateway(), connector, links));
        endpoints.addAll(new SessionEndpoints(gateway).all());
        // Waiters leave room for the releases that they wait for.
        endpoints.addAll(new LockEndpoints(gateway, most - most / 4).all());
        endpoints.addAll(new OperatorEndpoints(gateway).all());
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
        connector.open();
        ChannelFuture bound =
                Sockets.server()
                        .group(loops)
                        .childHandler(new Initializer(this::accept))
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
    }

    private void accept(Channel channel) {
        if (!connections.admit(channel)) {
            channel.close();
            return;
        }
        HttpRules rules = new HttpRules(BoundedBody.MAX_BYTES);
        ApiConnection connection = new ApiConnection(routes, connections, rules);
        channel.pipeline()
                .addLast(
                        tls == null
                                ? new PlainPort("API port")
                                : tls.entrance(plain -> connection.refusePlain()),
                        new HttpServerCodec(),
                        rules,
                        new BoundedBody(largeBodies),
                        connection);
    }

    List<Endpoint> endpoints() {
        return endpoints;
    }

    /**
     * Closes the port and all connections. Acquires keep their places, for a retry at another node.
     */
    @Override
    public void close() {
        Sockets.stop(loops).awaitUninterruptibly(STOP_MILLIS);
    }
}
