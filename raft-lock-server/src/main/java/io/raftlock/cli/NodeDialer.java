package io.raftlock.cli;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateExecutor;
import io.raftlock.connection.ActiveTimeout;
import io.raftlock.connection.Connection;
import io.raftlock.connection.IdentifiedNode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.server.config.HostPort;
import io.raftlock.tls.TlsClient;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Opens a command's connections, up to the point where the node is identified. Owned by the event
 * loop.
 */
final class NodeDialer implements ActiveTimeout.Timers {
    private final EventLoop loop;
    private final @Nullable TlsClient tls;
    private final boolean isTlsOptional;
    private final @Nullable Duration userTimeout;
    private final ExecutorService lookUps =
            Executors.newCachedThreadPool(new DefaultThreadFactory("lookup", true));

    /** Counts the connections to each address, so that the hosts of a name take turns. */
    private final Map<HostPort, Integer> dials = new HashMap<>();

    /**
     * A connection that has not sent its credentials yet.
     *
     * @param hostCount how many hosts have the name that was dialed
     */
    record Dialed(Connection connection, IdentifiedNode node, int hostCount, LeaderRoute route) {}

    /**
     * Creates a dialer.
     *
     * @param tls null to connect in plaintext
     * @param isTlsOptional whether to fall back to plaintext for nodes without TLS
     * @param userTimeout the value of {@code --timeout}, or null if it is not set
     */
    NodeDialer(
            EventLoop loop,
            @Nullable TlsClient tls,
            boolean isTlsOptional,
            @Nullable Duration userTimeout) {
        this.loop = loop;
        this.tls = tls;
        this.isTlsOptional = isTlsOptional;
        this.userTimeout = userTimeout;
    }

    /** Connects to a node. Cancelling the future abandons the attempt. */
    CompletableFuture<Dialed> dial(HostPort address, @Nullable Login login, Duration timeout) {
        Attempt attempt =
                new Attempt(
                        address,
                        new Request.Hello(
                                ProtocolLimits.VERSION, ProtocolLimits.NEWEST_VERSION, login),
                        dials.merge(address, 1, Integer::sum) - 1,
                        within(timeout, new CompletableFuture<>()));
        CompletableFuture.supplyAsync(() -> lookUp(address), lookUps)
                .thenAcceptAsync(hosts -> connect(attempt, hosts, tls), loop)
                .exceptionallyAsync(
                        failure -> {
                            attempt.result.completeExceptionally(failure);
                            return null;
                        },
                        loop);
        return attempt.result;
    }

    private record Attempt(
            HostPort address, Request.Hello hello, int turn, CompletableFuture<Dialed> result) {}

    /** Returns the addresses of the preferred family, because a host may have one of each. */
    private static List<InetAddress> lookUp(HostPort address) {
        try {
            InetAddress[] all = InetAddress.getAllByName(address.unresolved().getHostString());
            return Stream.of(all).filter(all[0].getClass()::isInstance).toList();
        } catch (UnknownHostException unknown) {
            throw new NoAnswerException(NoAnswerException.Kind.UNREACHABLE, "unknown host");
        }
    }

    private void connect(Attempt attempt, List<InetAddress> hosts, @Nullable TlsClient tlsClient) {
        CompletableFuture<Dialed> result = attempt.result;
        LeaderRoute route = new LeaderRoute();
        Connection connection = new Connection(loop, attempt.hello, route::pushed);
        connection.identifyFirst(
                node -> result.complete(new Dialed(connection, node, hosts.size(), route)));
        result.whenComplete(
                (dialed, failure) -> {
                    if (failure != null) {
                        connection.close();
                    }
                });
        Bootstrap bootstrap =
                new Bootstrap()
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                        .remoteAddress(
                                hosts.get(Math.floorMod(attempt.turn, hosts.size())),
                                attempt.address.port());
        connection
                .open(bootstrap, channel -> addTlsHandler(channel, tlsClient, attempt.address))
                .whenComplete(
                        (greeting, failure) -> {
                            if (result.isDone()) {
                                return;
                            }
                            if (failure == null) {
                                result.completeExceptionally(
                                        NoAnswerException.ofGreeting(greeting));
                            } else if (tlsClient != null
                                    && isTlsOptional
                                    && TlsFailure.isClosed(failure)) {
                                // A node without TLS closes the connection during the handshake.
                                connect(attempt, hosts, null);
                            } else {
                                result.completeExceptionally(failure);
                            }
                        });
    }

    private static void addTlsHandler(
            Channel channel, @Nullable TlsClient tlsClient, HostPort address) {
        if (tlsClient != null) {
            // The attempt's timeout covers the handshake.
            channel.pipeline()
                    .addLast(
                            tlsClient.handler(
                                    channel.alloc(),
                                    address.unresolved().getHostString(),
                                    address.port(),
                                    ImmediateExecutor.INSTANCE,
                                    Duration.ZERO));
        }
    }

    /** Fails the future, which must complete on the loop, once the node has had this much time. */
    <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
        ActiveTimeout timeout =
                new ActiveTimeout(this, limit, () -> future.completeExceptionally(timedOut(limit)));
        future.whenComplete((result, failure) -> timeout.cancel());
        return future;
    }

    private NoAnswerException timedOut(Duration limit) {
        String origin = limit.equals(userTimeout) ? " (--timeout)" : "";
        return new NoAnswerException(
                NoAnswerException.Kind.TIMEOUT,
                "no answer within " + limit.toMillis() + " ms" + origin);
    }

    @Override
    public Runnable schedule(Runnable task, long delayNanos) {
        Future<?> timer = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    /** Stops the look-up threads. Any thread may call it. */
    void close() {
        lookUps.shutdownNow();
    }
}
