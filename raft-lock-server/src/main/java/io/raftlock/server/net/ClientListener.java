package io.raftlock.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.server.logging.LogThrottle;
import io.raftlock.server.tls.PlainPort;
import io.raftlock.server.tls.TlsPort;
import io.raftlock.server.wire.Backpressure;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.server.wire.BufferMeter;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.FileDescriptors;
import io.raftlock.server.wire.FirstRequestTimeout;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Listens on the client port. Binding is separate from accepting connections, so that a port
 * conflict is detected before the node writes anything.
 */
public final class ClientListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientListener.class);

    /**
     * The number of event loops. Reading requests is cheap, so more threads would only mean fewer
     * requests per wake-up.
     */
    private static final int IO_THREADS =
            Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

    /**
     * How many excess connections may wait for a refusal at once. Further ones are closed without a
     * response.
     */
    static final int MAX_PENDING_REFUSALS = 64;

    private static final WriteBufferWaterMark RESPONSE_WATER_MARK =
            new WriteBufferWaterMark(128 << 10, 256 << 10);
    private static final int BACKLOG = 4_096;
    private static final long STOP_TIMEOUT_MILLIS = 1_000;

    private final int maxConnections;
    private final @Nullable TlsPort tls;
    private final ConnectionLimit limit;
    private final Semaphore refusalSlots = new Semaphore(MAX_PENDING_REFUSALS);
    private final AtomicLong acceptedCount = new AtomicLong();
    private final AtomicLong busyRefusalCount = new AtomicLong();
    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1));
    private final EventLoopGroup loops;
    private volatile @Nullable FrontEnd frontEnd;
    private @Nullable Channel serverChannel;

    /**
     * Creates a listener that is not yet bound.
     *
     * @param tls the port's TLS configuration, or null for plaintext
     */
    public ClientListener(int maxConnections, @Nullable TlsPort tls) {
        this.maxConnections = maxConnections;
        this.tls = tls;
        limit =
                new ConnectionLimit(
                        maxConnections,
                        ClientHandler.CONNECTION_LOG,
                        FileDescriptors.Use.CLIENT::admit);
        loops = Sockets.loops(IO_THREADS, "client-io");
    }

    /**
     * Binds the port, but accepts no connection before {@link #open}.
     *
     * @throws IOException if the address cannot be bound, for example because it is in use
     */
    public void bind(InetSocketAddress address) throws IOException {
        ServerBootstrap bootstrap =
                Sockets.server()
                        .group(loops)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, RESPONSE_WATER_MARK)
                        .childHandler(
                                new Initializer(channel -> accept(channel, System.nanoTime())));
        serverChannel = Sockets.bind(bootstrap, address);
    }

    /** Starts to accept connections. */
    public void open(FrontEnd frontEnd) {
        this.frontEnd = frontEnd;
        if (serverChannel != null) {
            serverChannel.config().setAutoRead(true);
        }
    }

    /** Returns the event loops that read client requests. */
    public List<Executor> threads() {
        List<Executor> threads = new ArrayList<>();
        loops.forEach(threads::add);
        return threads;
    }

    /** Returns how many connections are open. For use by any thread. */
    public int openConnections() {
        return limit.count();
    }

    /**
     * Returns the number of connections since startup, including refused ones. For use by any
     * thread.
     */
    public long acceptedConnections() {
        return acceptedCount.get();
    }

    /** Returns the number of requests refused with BUSY since startup. For use by any thread. */
    public long refusedBusy() {
        return busyRefusalCount.get();
    }

    void accept(Channel channel, long nowNanos) {
        FrontEnd currentFrontEnd = frontEnd;
        acceptedCount.incrementAndGet();
        if (currentFrontEnd == null) {
            channel.close();
        } else if (limit.admit(channel, nowNanos)) {
            addHandlers(
                    channel,
                    new Backpressure(ClientHandler.CONNECTION_LOG),
                    new ClientHandler(
                            limit,
                            clientChannel ->
                                    currentFrontEnd.open(
                                            clientChannel,
                                            busyRefusalCount::incrementAndGet,
                                            () -> limit.trust(channel))));
            BufferMeter.install(
                    BufferBudget.OF_PROCESS,
                    channel,
                    ClientHandler.CONNECTION_LOG,
                    ProtocolLimits.MAX_FRAME_BYTES);
        } else {
            boolean isAtLimit = limit.count() >= maxConnections;
            if (isAtLimit) {
                warnOfLimit(channel, nowNanos);
            }
            if (refusalSlots.tryAcquire()) {
                channel.closeFuture().addListener(closed -> refusalSlots.release());
                addHandlers(
                        channel,
                        new FirstRequestTimeout(),
                        isAtLimit
                                ? RefusedConnection.connectionLimitReached(maxConnections)
                                : RefusedConnection.outOfFileDescriptors());
            } else {
                channel.close();
            }
        }
    }

    /**
     * Sets up the pipeline of a new connection.
     *
     * @param stallGuard closes the connection if the client stalls, for example by never sending
     *     its first request
     */
    private void addHandlers(
            Channel channel, ChannelHandler stallGuard, ChannelHandler requestHandler) {
        ChannelPipeline pipeline = channel.pipeline();

        // On a TLS port, the first handler starts the handshake. If it rejects a plaintext
        // client, the request handler is replaced by one that explains the refusal.
        pipeline.addLast(
                tls == null
                        ? new PlainPort("client port")
                        : tls.entrance(
                                plainPipeline ->
                                        plainPipeline.replace(
                                                requestHandler,
                                                null,
                                                RefusedConnection.tlsRequired())));
        FramePipeline.addServerHandlers(pipeline);
        pipeline.addLast(stallGuard, requestHandler);
    }

    private void warnOfLimit(Channel channel, long nowNanos) {
        if (warnings.tryAcquire(nowNanos)) {
            LOG.warn(
                    "closed a new connection from {}, as limits.connections is {} and that many"
                            + " are open: raise it, or have each application use one client for"
                            + " all its locks",
                    channel.remoteAddress(),
                    maxConnections);
        }
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        if (serverChannel != null) {
            serverChannel.close().awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
        }
        Sockets.stop(loops).awaitUninterruptibly(2 * STOP_TIMEOUT_MILLIS);
    }
}
