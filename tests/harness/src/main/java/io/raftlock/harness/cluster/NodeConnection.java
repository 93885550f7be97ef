package io.raftlock.harness.cluster;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A plain connection to one node: it follows no leader, retries nothing and renews nothing. Any
 * number of requests may be in flight. For use by any thread; all connections of a process share
 * one I/O thread, on which futures complete.
 */
public final class NodeConnection implements AutoCloseable {
    @SuppressWarnings("deprecation") // Its replacement is not in Netty 4.1.
    private static final EventLoopGroup IO =
            new NioEventLoopGroup(1, new DefaultThreadFactory("node-connections", true));

    static final Request.Hello HELLO =
            new Request.Hello(ProtocolLimits.NEWEST_VERSION, ProtocolLimits.NEWEST_VERSION);

    private final BlockingQueue<Push> pushes = new LinkedBlockingQueue<>();
    private final Connection connection;
    private final Duration bound;

    /** A response that no request asked for, and when it arrived. */
    public record Push(Response response, long nanos) {}

    private NodeConnection(Request.Hello hello, Duration bound) {
        connection = new Connection(IO.next(), hello, this::pushed);
        this.bound = bound;
    }

    private void pushed(Response push) {
        if (!(push instanceof Response.Route || push instanceof Response.ClusterIdentity)) {
            pushes.add(new Push(push, System.nanoTime()));
        }
    }

    /**
     * Connects to a node and agrees on the version that clients speak.
     *
     * @param endpoint host:port
     * @param bound on connecting, and on each {@link #call}
     */
    public static CompletableFuture<NodeConnection> connect(String endpoint, Duration bound) {
        return connect(endpoint, bound, HELLO, null);
    }

    /**
     * Connects to a node and agrees on a version of the protocol.
     *
     * @param endpoint host:port
     * @param bound on connecting, and on each {@link #call}
     * @param tls null for a connection without it
     */
    static CompletableFuture<NodeConnection> connect(
            String endpoint, Duration bound, Request.Hello hello, @Nullable TlsClient tls) {
        NodeConnection node = new NodeConnection(hello, bound);
        InetSocketAddress address = address(endpoint);
        Consumer<Channel> secure =
                channel -> {
                    if (tls != null) {
                        channel.pipeline()
                                .addLast(
                                        tls.handler(
                                                channel.alloc(),
                                                address.getHostString(),
                                                address.getPort(),
                                                Runnable::run,
                                                bound));
                    }
                };
        Bootstrap socket =
                new Bootstrap()
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                Math.toIntExact(bound.toMillis()))
                        .remoteAddress(address);
        return node.connection
                .open(socket, secure)
                .thenApply(greeting -> as(Response.Welcome.class, greeting))
                .thenApply(welcome -> node);
    }

    /**
     * Connects to a node, agrees on the version and waits for both.
     *
     * @param endpoint host:port
     * @param bound on this, and on each {@link #call}
     * @throws IOException if it does not succeed in time
     */
    public static NodeConnection open(String endpoint, Duration bound) throws IOException {
        return open(endpoint, bound, HELLO, null);
    }

    /** As {@link #open(String, Duration)}, with a login and TLS of the caller's choice. */
    public static NodeConnection open(
            String endpoint, Duration bound, Request.Hello hello, @Nullable TlsClient tls)
            throws IOException {
        CompletableFuture<NodeConnection> connected = connect(endpoint, bound, hello, tls);
        try {
            return await(connected, bound);
        } catch (IOException e) {
            // One that is late is of no use to anyone.
            connected.thenAccept(NodeConnection::close);
            throw new IOException("cannot connect to " + endpoint, e);
        }
    }

    private static InetSocketAddress address(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return new InetSocketAddress(
                endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)));
    }

    /** Sends the request; fails if the connection breaks before the answer. */
    public CompletableFuture<Response> ask(Request request) {
        return connection.ask(request);
    }

    /** As {@link #ask(Request)}; fails with an {@link IllegalStateException} if refused. */
    public <T extends Response> CompletableFuture<T> ask(Request request, Class<T> expected) {
        return ask(request).thenApply(answer -> as(expected, answer));
    }

    /**
     * Sends the request and waits for the answer.
     *
     * @throws IOException if the connection breaks, or there is no answer within the bound
     */
    public Response call(Request request) throws IOException {
        return await(ask(request), bound);
    }

    private static <T> T await(CompletableFuture<T> result, Duration bound) throws IOException {
        try {
            return result.get(bound.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException("the connection broke", e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + bound.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Returns the answer as what it has to be.
     *
     * @throws IllegalStateException if it is something else
     */
    public static <T extends Response> T as(Class<T> expected, Response answer) {
        if (!expected.isInstance(answer)) {
            throw new IllegalStateException(
                    "expected %s, but the answer was %s"
                            .formatted(expected.getSimpleName(), answer));
        }
        return expected.cast(answer);
    }

    /** Returns the queue of pushes other than routes, the oldest first; callers take from it. */
    public BlockingQueue<Push> pushes() {
        return pushes;
    }

    public boolean isOpen() {
        return connection.isOpen();
    }

    /** Has an action run when the connection is closed, from whichever side. */
    public void onClose(Runnable action) {
        connection.onClose(action);
    }

    /** Closes the connection without waiting for that. */
    @Override
    public void close() {
        connection.close();
    }
}
