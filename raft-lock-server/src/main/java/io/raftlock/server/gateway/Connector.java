package io.raftlock.server.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.raftlock.connection.ClusterPin;
import io.raftlock.connection.Connection;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.server.config.HostPort;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.tls.TlsLinks;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Opens links to the leader. The links never present the node's certificate, so a gateway's callers
 * cannot gain the node's rights. Owned by the gateway's thread.
 */
public final class Connector implements GatewayPlatform {
    private static final Logger LOG = LoggerFactory.getLogger(Connector.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private final EventLoop loop;
    private final GatewayNode node;
    private final @Nullable TlsLinks tls;
    private final Bootstrap socketBootstrap;
    private final ClusterPin cluster = new ClusterPin("", LOG::warn);

    public Connector(EventLoop loop, GatewayNode node, @Nullable TlsLinks tls) {
        this.loop = loop;
        this.node = node;
        this.tls = tls;
        socketBootstrap =
                Sockets.client()
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        return loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean isStopping() {
        return loop.isShuttingDown();
    }

    @Override
    public ClusterPin cluster() {
        cluster.set(node.identity());
        return cluster;
    }

    @Override
    public InternalLimits limits() {
        return InternalLimits.STANDARD;
    }

    @Override
    public @Nullable Link toLeader(Leadership leadership, GatewayCaller caller) {
        if (leadership.leading()) {
            return toThisNode(caller);
        }
        String address = node.addressOfOther(leadership.leaderId());
        return address.isEmpty() ? null : toRemoteNode(HostPort.parse(address), caller);
    }

    /** Opens a link to the node with the given client address, whether or not it is the leader. */
    public Link toNode(String address, GatewayCaller caller) {
        return toRemoteNode(HostPort.parse(address), caller);
    }

    private Link toThisNode(GatewayCaller caller) {
        Consumer<Channel> acceptor =
                channel ->
                        node.clientPort()
                                .serve(channel, caller.address(), caller.certificateName());
        Bootstrap bootstrap =
                new Bootstrap()
                        .channelFactory(() -> new InProcessChannel(acceptor))
                        .disableResolver()
                        .remoteAddress(InProcessChannel.ADDRESS);
        return link(caller, bootstrap, channel -> {});
    }

    private Link toRemoteNode(HostPort address, GatewayCaller caller) {
        return link(
                caller,
                socketBootstrap.clone().remoteAddress(address.unresolved()),
                channel -> {
                    if (tls != null) {
                        tls.secure(channel.pipeline(), address.host(), address.port());
                    }
                });
    }

    private Link link(GatewayCaller caller, Bootstrap bootstrap, Consumer<Channel> tlsSetup) {
        return new Link(
                this,
                caller.login(),
                (hello, pushListener) -> {
                    Connection connection = new Connection(loop, hello, pushListener);
                    // Not before the link has set up the identity check.
                    loop.execute(() -> connection.open(bootstrap, tlsSetup));
                    return connection;
                });
    }
}
