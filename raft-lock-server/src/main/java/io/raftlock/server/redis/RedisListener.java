package io.raftlock.server.redis;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.LockName;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.gateway.Connector;
import io.raftlock.server.gateway.Links;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.tls.PlainPort;
import io.raftlock.server.tls.TlsPort;
import io.raftlock.server.wire.Backpressure;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.server.wire.BufferMeter;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.FileDescriptors;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The port for Redis clients. One thread owns all of its state. */
public final class RedisListener implements AutoCloseable {

    private static final int ACCEPT_BACKLOG = 4_096;
    private static final long SESSION_TTL_MILLIS = 10_000;
    private static final long STOP_TIMEOUT_MILLIS = 1_000;

    /** The error for too many connections, in Redis's exact wording, which libraries recognise. */
    private static final String MAX_CLIENTS_ERROR = "-ERR max number of clients reached\r\n";

    private final EventLoopGroup loops = Sockets.loops(1, "redis-io");
    private final Backlog backlog = new Backlog(Runtime.getRuntime().maxMemory());

    private final @Nullable TlsPort tls;
    private final ConnectionLimit connectionLimit;
    private final Connector connector;
    private final Commands.Shared shared;
    private final OpenConnections openConnections;
    private long lastConnectionId;
    private volatile boolean isStopping;
    private volatile @Nullable Channel listening;

    /**
     * Creates the listener.
     *
     * @param tls null if the node does not use TLS
     */
    public RedisListener(NodeConfig config, RedisNode node, @Nullable NodeTls tls) {
        this.tls = tls == null ? null : tls.redisPort();
        int maxConnections = config.get(ConfigKeys.CONNECTIONS);
        connectionLimit =
                new ConnectionLimit(
                        maxConnections,
                        RedisConnection.CLOSE_LOG,
                        FileDescriptors.Use.GATEWAY::admit);
        EventLoop loop = loops.next();
        connector = new Connector(loop, node);
        long ttlMillis =
                Math.max(
                        config.get(ConfigKeys.MIN_TTL).toMillis(),
                        Math.min(config.get(ConfigKeys.MAX_TTL).toMillis(), SESSION_TTL_MILLIS));
        Upstreams upstreams =
                new Upstreams(node, connector, ttlMillis, Links.maxFor(maxConnections));
        HostPort ownAddress = config.advertisedRedisAddress().orElseThrow();
        shared =
                new Commands.Shared(
                        node,
                        upstreams,
                        new Scripts(),
                        new RedisMetrics(connectionLimit::count),
                        new Sentinel.Service(
                                Words.encodeUtf8(config.cluster()),
                                config.members().size() - 1,
                                new Master(node, connector, ownAddress),
                                new OtherSentinels(node, connector)),
                        new LockChannels(node, upstreams, connector, loop),
                        config.get(ConfigKeys.REDIS_DATABASES));
        openConnections =
                new OpenConnections(
                        node, connector, upstreams, shared.service().master(), maxConnections / 2);
    }

    /**
     * Wakes the clients that wait for the lock. Any thread may call this, and it does not block.
     */
    public void holdEnded(LockName lock) {
        shared.channels().holdEnded(lock);
    }

    /** Returns the port's single event loop. */
    public EventLoopGroup loops() {
        return loops;
    }

    public MeterBinder metrics() {
        return shared.metrics();
    }

    /**
     * Binds the port and serves it.
     *
     * @throws IOException if the address cannot be bound, for example because it is in use
     */
    public void open(InetSocketAddress address) throws IOException {
        ServerBootstrap bootstrap =
                Sockets.server()
                        .group(loops)
                        .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(new Initializer(this::accept));
        listening = Sockets.bind(bootstrap, address);
    }

    private void accept(Channel channel) {
        if (!connectionLimit.admit(channel, System.nanoTime())) {
            if (tls == null) {
                channel.writeAndFlush(
                        Unpooled.copiedBuffer(MAX_CLIENTS_ERROR, StandardCharsets.US_ASCII));
            }
            RedisConnection.CLOSE_LOG.close(channel, "all connections are in use");
            return;
        }
        String host = ((InetSocketAddress) channel.remoteAddress()).getHostString();
        Commands commands = new Commands(shared, ++lastConnectionId, host, eventsOf(channel, host));
        RedisConnection connection =
                new RedisConnection(
                        channel,
                        commands,
                        backlog.new Share(),
                        shared.metrics(),
                        openConnections::earliestArrivalNanos);
        openConnections.add(connection);
        channel.closeFuture().addListener(closed -> openConnections.remove(connection));
        // The first handler starts the TLS handshake, if this port uses TLS.
        channel.pipeline()
                .addLast(
                        tls == null
                                ? new PlainPort("Redis port")
                                : tls.entrance(
                                        plaintextPipeline ->
                                                connection.endWith(
                                                        "ERR this port requires TLS: connect with rediss://")),
                        new RespDecoder(),
                        new Backpressure(RedisConnection.CLOSE_LOG),
                        connection);
        BufferMeter.install(
                BufferBudget.OF_PROCESS,
                channel,
                RedisConnection.CLOSE_LOG,
                RespDecoder.MAX_EVAL_BYTES);
    }

    /**
     * Returns callbacks that deliver messages, and protect authenticated or subscribed connections
     * from eviction.
     */
    private Commands.Events eventsOf(Channel channel, String host) {
        return new Commands.Events() {
            @Override
            public void onAuthenticated() {
                connectionLimit.trust(channel);
            }

            @Override
            public void onUsedKeys() {
                RedisConnection connection = channel.pipeline().get(RedisConnection.class);
                if (connection != null) {
                    openConnections.addLockClient(connection);
                }
            }

            @Override
            public void onPolledSentinels() {
                openConnections.addPollingHost(host);
            }

            @Override
            public boolean isStopping() {
                return isStopping;
            }

            @Override
            public void onWakeUp(Reply message) {
                RedisConnection connection = channel.pipeline().get(RedisConnection.class);
                if (connection != null) {
                    connection.publishWakeUp(message);
                }
            }

            @Override
            public void onSubscribed() {
                if (openConnections.addSubscriber(channel.pipeline().get(RedisConnection.class))) {
                    connectionLimit.trust(channel);
                }
            }
        };
    }

    /**
     * Refuses counted locks and new connections from now on. Redisson 3.34 would otherwise
     * reconnect here while it switches, which can block its waiters. Any thread may call this.
     */
    public void announceStop() {
        isStopping = true;
        Channel channel = listening;
        if (channel != null) {
            channel.close();
            Runnable _ = Sockets.schedule(channel, openConnections::closeThoseThatStay, 0);
        }
    }

    /** Whether a connection that has worked with keys is open. Any thread may call this. */
    public boolean hasLockClients() {
        return openConnections.hasLockClients();
    }

    /**
     * Waits up to a second for commands in flight to finish and queued acquires to be cancelled,
     * and then closes the port. Call this before stopping the node's Raft engine, because draining
     * sends requests to the leader.
     */
    public void drainAndClose() {
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(STOP_TIMEOUT_MILLIS);
        CompletableFuture.completedFuture(timeoutNanos)
                .thenComposeAsync(shared.upstreams()::drain, loops)
                .completeOnTimeout(null, timeoutNanos, TimeUnit.NANOSECONDS)
                .join();
        close();
    }

    /**
     * Closes the port and all connections, and cancels their queued acquires. Keys are not
     * affected.
     */
    @Override
    public void close() {
        if (!loops.isShuttingDown()) {
            loops.submit(shared.upstreams()::close).awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
        }
        Sockets.stop(loops).awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
    }
}
