package io.raftlock.cli;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.ImmediateExecutor;
import io.raftlock.connection.Connection;
import io.raftlock.connection.FailureText;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.HostPort;
import io.raftlock.tls.TlsClient;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends requests to nodes. Each request normally gets its own connection, because an older node
 * closes the connection on an unknown request. Connections are reused only for requests to the
 * leader and for {@link Request.Inspection} requests, which are often sent many times in a row.
 * Thread-safe.
 */
final class NodeCalls implements AutoCloseable {
    /** The failure reason for a node whose version does not support the request. */
    static final String TOO_OLD = "runs an older version";

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    private final EventLoopGroup eventLoop = new NioEventLoopGroup(1);
    private final @Nullable Login login;
    private final @Nullable TlsClient tls;
    private final boolean isTlsOptional;
    private final boolean hasCertificate;
    private final Map<HostPort, Connection> idleConnections = new ConcurrentHashMap<>();

    /**
     * The timeouts of a call.
     *
     * @param greeting the limit for connecting and receiving the node's {@link Response.Welcome};
     *     the request is sent only afterwards
     * @param total the limit for the whole call
     */
    record Timeouts(Duration greeting, Duration total) {
        static Timeouts of(Duration total) {
            return new Timeouts(total, total);
        }
    }

    /** Creates an instance that connects anonymously and without TLS. */
    NodeCalls() {
        this(null, null, false, false);
    }

    /**
     * Creates an instance with the given credentials and TLS settings.
     *
     * @param login null to connect without a login
     * @param tls null to connect in plaintext
     * @param isTlsOptional whether to fall back to plaintext for nodes without TLS
     * @param hasCertificate whether the TLS client presents a certificate
     */
    NodeCalls(
            @Nullable Login login,
            @Nullable TlsClient tls,
            boolean isTlsOptional,
            boolean hasCertificate) {
        this.hasCertificate = hasCertificate;
        this.login = login;
        this.tls = tls;
        this.isTlsOptional = isTlsOptional;
    }

    @Nullable Login login() {
        return login;
    }

    boolean hasCredentials() {
        return login != null || hasCertificate;
    }

    /**
     * Sends a request. If there is no answer, the future fails with a {@link NoAnswerException}.
     * The node may have received the request even so.
     */
    CompletableFuture<Response> send(HostPort node, Request request, Duration timeout) {
        return send(node, request, Timeouts.of(timeout), request instanceof Request.Inspection);
    }

    /**
     * Like {@link #send}, but keeps the connection for reuse if the node serves the request. If the
     * address belongs to a load balancer, a new connection might reach a node other than the
     * leader.
     */
    CompletableFuture<Response> sendToLeader(HostPort node, Request request, Timeouts timeouts) {
        return send(node, request, timeouts, /* reusesConnection= */ true);
    }

    /**
     * Connects to the node, and tests the connection with a status request. Returns the connection,
     * which the caller must close, or empty if the request fails.
     */
    Optional<Connection> connect(HostPort node, Duration timeout) {
        return send(node, new Request.Status(), Timeouts.of(timeout), /* reusesConnection= */ true)
                .handle((answer, failure) -> Optional.ofNullable(idleConnections.remove(node)))
                .join();
    }

    private CompletableFuture<Response> send(
            HostPort node, Request request, Timeouts timeouts, boolean reusesConnection) {
        // A node without TLS closes the connection during the TLS handshake. If TLS is optional,
        // retry in plaintext.
        return send(node, request, timeouts, reusesConnection, tls)
                .exceptionallyCompose(
                        failure ->
                                isTlsOptional && TlsFailure.isClosed(failure)
                                        ? send(node, request, timeouts, reusesConnection, null)
                                        : CompletableFuture.failedFuture(failure))
                .exceptionally(
                        failure -> {
                            throw new NoAnswerException(
                                    failureReason(failure, timeouts.total()), failure);
                        });
    }

    private CompletableFuture<Response> send(
            HostPort node,
            Request request,
            Timeouts timeouts,
            boolean reusesConnection,
            @Nullable TlsClient tlsClient) {
        Connection idleConnection = reusesConnection ? idleConnections.remove(node) : null;
        Connection connection =
                idleConnection != null && idleConnection.isOpen()
                        ? idleConnection
                        : newConnection();
        CompletableFuture<Response> response =
                connection == idleConnection
                        ? ask(connection, request)
                        : open(connection, node, tlsClient, timeouts)
                                .thenCompose(
                                        greeting ->
                                                askIfHandshakeSucceeded(
                                                        connection, greeting, request));
        return response.orTimeout(timeouts.total().toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete(
                        (answer, failure) -> {
                            boolean isReusable =
                                    reusesConnection
                                            && failure == null
                                            && !(answer instanceof Response.Refused)
                                            && !(answer instanceof Response.NotLeader)
                                            && !(answer instanceof Response.Unknown);
                            if (!isReusable
                                    || idleConnections.putIfAbsent(node, connection) != null) {
                                connection.close();
                            }
                        });
    }

    private static CompletableFuture<Response> open(
            Connection connection,
            HostPort node,
            @Nullable TlsClient tlsClient,
            Timeouts timeouts) {
        return connection
                .open(
                        bootstrap(node),
                        channel -> addTlsHandler(channel, tlsClient, node, timeouts.total()))
                .copy()
                .orTimeout(timeouts.greeting().toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(
                        failure ->
                                failure instanceof TimeoutException
                                        ? failedFuture(timeoutMessage(timeouts.greeting()))
                                        : CompletableFuture.failedFuture(failure));
    }

    private Connection newConnection() {
        Request.Hello hello =
                new Request.Hello(ProtocolLimits.VERSION, ProtocolLimits.NEWEST_VERSION, login);
        return new Connection(eventLoop.next(), hello, push -> {});
    }

    private static Bootstrap bootstrap(HostPort node) {
        return new Bootstrap()
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .remoteAddress(node.unresolved());
    }

    private static void addTlsHandler(
            Channel channel,
            @Nullable TlsClient tlsClient,
            HostPort node,
            Duration handshakeTimeout) {
        if (tlsClient != null) {
            String host = node.unresolved().getHostString();
            channel.pipeline()
                    .addLast(
                            tlsClient.handler(
                                    channel.alloc(),
                                    host,
                                    node.port(),
                                    ImmediateExecutor.INSTANCE,
                                    handshakeTimeout));
        }
    }

    private static CompletableFuture<Response> askIfHandshakeSucceeded(
            Connection connection, Response greeting, Request request) {
        if (greeting instanceof Response.Welcome) {
            return ask(connection, request);
        }
        if (greeting instanceof Response.Refused refused && refused.code() == ErrorCode.DENIED) {
            return CompletableFuture.completedFuture(greeting);
        }
        return failedFuture(
                TlsRequired.isTlsRefusal(greeting) ? TlsRequired.REASON : FailureText.of(greeting));
    }

    private static CompletableFuture<Response> ask(Connection connection, Request request) {
        return connection.conversation().understands(request)
                ? connection.ask(request)
                : failedFuture(TOO_OLD);
    }

    private static CompletableFuture<Response> failedFuture(String reason) {
        return CompletableFuture.failedFuture(new IOException(reason.strip()));
    }

    /** Returns the failure message for a call that timed out. */
    static String timeoutMessage(Duration timeout) {
        return "no answer within " + timeout.toMillis() + " ms";
    }

    private static String failureReason(Throwable failure, Duration timeout) {
        Throwable cause = NoAnswerException.unwrap(failure);
        if (cause instanceof TimeoutException) {
            return timeoutMessage(timeout);
        }
        // Join the lines, and strip the address that Netty appends.
        String message = String.valueOf(cause.getMessage());
        return message.replaceAll("\\s*\\R\\s*", " ").replaceFirst(": [^ ]*[:/][0-9]+$", "");
    }

    @Override
    public void close() {
        eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1_000);
    }
}
