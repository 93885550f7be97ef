package io.raftlock.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.server.tls.PlainPort;
import io.raftlock.server.tls.TlsPort;
import io.raftlock.server.wire.Backpressure;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.FileDescriptors;
import io.raftlock.server.wire.FirstRequestTimeout;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Listens on the client port. The port is bound first, so that a conflict is detected before the
 * node writes anything.
 */
public final class ClientListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientListener.class);

    /** Reading requests is cheap: more threads would only mean fewer requests per wake-up. */
    private static final int IO_THREADS =
            Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

    /**
     * How many excess connections may wait for a refusal at once. Further ones are closed without a
     * response.
     */
    static final int MAX_REFUSING = 64;

    private static final WriteBufferWaterMark UNREAD_ANSWERS =
            new WriteBufferWaterMark(128 << 10, 256 << 10);
    private static final int BACKLOG = 4_096;
    private static final long STOP_MILLIS = 1_000;
    private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final int maxConnections;
    private final @Nullable TlsPort tls;
    private final ConnectionLimit limit;
    private final AtomicInteger refusing = new AtomicInteger();
    private final AtomicLong accepted = new AtomicLong();
    private final AtomicLong refusedBusy = new AtomicLong();
    private final AtomicLong warnedNanos =
            new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS);
    private final EventLoopGroup loops;
    private volatile @Nullable FrontEnd frontEnd;
    private @Nullable Channel listening;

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
                        maxConnections, ClientHandler.CLOSED, FileDescriptors.Use.CLIENT::admit);
        loops = Sockets.loops(IO_THREADS, "client-io");
    }

    /**
     * Binds the port, but accepts no connection before {@link #open}.
     *
     * @throws IOException if the address cannot be bound, for example because it is in use
     */
    public void bind(InetSocketAddress address) throws IOException {
        ChannelFuture bound =
                Sockets.server()
                        .group(loops)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNREAD_ANSWERS)
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel, System.nanoTime());
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen on " + address, bound.cause());
        }
        listening = bound.channel();
    }

    /** Starts to accept connections. */
    public void open(FrontEnd to) {
        frontEnd = to;
        if (listening != null) {
            listening.config().setAutoRead(true);
        }
    }

    /** Returns the threads that read the requests of clients. */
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
        return accepted.get();
    }

    /** Returns the number of requests refused with BUSY since startup. For use by any thread. */
    public long refusedBusy() {
        return refusedBusy.get();
    }

    /**
     * Serves an in-process connection on behalf of a gateway's caller. Must be called on the
     * channel's event loop, before the channel is active.
     *
     * @param certificateName the common name of the caller's verified certificate, or empty
     */
    public void adopt(Channel channel, String address, String certificateName) {
        channel.attr(Origin.FORWARDED).set(new Origin(address, certificateName));
        accept(channel, System.nanoTime());
    }

    void accept(Channel channel, long nowNanos) {
        FrontEnd to = frontEnd;
        accepted.incrementAndGet();
        if (to == null) {
            channel.close();
        } else if (limit.admit(channel, nowNanos)) {
            addHandlers(
                    channel,
                    new Backpressure(ClientHandler.CLOSED),
                    new ClientHandler(
                            opened ->
                                    to.open(
                                            opened,
                                            refusedBusy::incrementAndGet,
                                            () -> limit.trust(channel))));
        } else {
            boolean isAtLimit = limit.count() >= maxConnections;
            if (isAtLimit) {
                warnOfLimit(channel, nowNanos);
            }
            if (mayAwaitRefusal(channel)) {
                addHandlers(
                        channel,
                        new FirstRequestTimeout(),
                        isAtLimit
                                ? RefusedConnection.beyondLimit(maxConnections)
                                : RefusedConnection.withoutDescriptors());
            } else {
                channel.close();
            }
        }
    }

    /** Reserves a refusal slot until the connection closes, or returns false if none is free. */
    private boolean mayAwaitRefusal(Channel channel) {
        if (refusing.getAndUpdate(count -> Math.min(count + 1, MAX_REFUSING)) == MAX_REFUSING) {
            return false;
        }
        channel.closeFuture().addListener(closed -> refusing.decrementAndGet());
        return true;
    }

    private void addHandlers(Channel channel, ChannelHandler guard, ChannelHandler connection) {
        ChannelPipeline pipeline = channel.pipeline();
        if (!channel.hasAttr(Origin.FORWARDED)) {
            pipeline.addLast(
                    tls == null
                            ? new PlainPort("client port")
                            : tls.entrance(
                                    plain ->
                                            plain.replace(
                                                    connection,
                                                    null,
                                                    RefusedConnection.withoutTls())));
        }
        FramePipeline.addServerHandlers(pipeline);
        pipeline.addLast(guard, connection);
    }

    private void warnOfLimit(Channel refused, long nowNanos) {
        long last = warnedNanos.get();
        if (nowNanos - last >= WARNING_INTERVAL_NANOS
                && warnedNanos.compareAndSet(last, nowNanos)) {
            LOG.warn(
                    "closed a new connection from {}, as limits.connections is {} and that many"
                            + " are open: raise it, or have each application use one client for"
                            + " all its locks",
                    refused.remoteAddress(),
                    maxConnections);
        }
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        if (listening != null) {
            listening.close().awaitUninterruptibly(STOP_MILLIS);
        }
        Sockets.stop(loops).awaitUninterruptibly(2 * STOP_MILLIS);
    }
}
