package io.raftlock.cli;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.raftlock.cli.NoAnswerException.Kind;
import io.raftlock.cli.NodeDialer.Dialed;
import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.ClusterPin;
import io.raftlock.connection.Connection;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.HostPort;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends requests to nodes, over one connection per node and caller. Owned by its event loop; any
 * thread may call. If there is no answer, a future fails with a {@link NoAnswerException}, although
 * the node may have received the request.
 */
final class NodeCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCalls.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    @SuppressWarnings("deprecation") // Its replacement is not in Netty 4.1.
    private final EventLoopGroup loops = new NioEventLoopGroup(1);

    private final EventLoop loop = loops.next();

    private final Settings settings;
    private final NodeDialer dialer;
    private final ClusterPin pin;
    private final ClusterGate<HostPort> gate;
    private final Map<Key, CompletableFuture<Dialed>> connections = new HashMap<>();
    private volatile List<HostPort> endpoints = List.of();

    /**
     * How to connect.
     *
     * @param tls null to connect in plaintext
     * @param isTlsOptional whether to fall back to plaintext for nodes without TLS
     * @param hasCertificate whether the TLS client presents a certificate
     * @param cluster the name or id of the expected cluster, or empty
     * @param timeout replaces the default timeouts of all calls, unless it is null
     */
    record Settings(
            @Nullable Login login,
            @Nullable TlsClient tls,
            boolean isTlsOptional,
            boolean hasCertificate,
            String cluster,
            @Nullable Duration timeout) {}

    /** The default limits for connecting to a node, and then for its response. */
    record Timeouts(Duration greeting, Duration response) {
        static Timeouts of(Duration each) {
            return new Timeouts(each, each);
        }
    }

    private record Key(HostPort address, @Nullable Login login) {}

    /** Creates an instance that connects anonymously and without TLS. */
    NodeCalls() {
        this(new Settings(null, null, false, false, "", null));
    }

    NodeCalls(Settings settings) {
        this.settings = settings;
        dialer = new NodeDialer(loop, settings.tls(), settings.isTlsOptional());
        pin = new ClusterPin(settings.cluster(), LOG::warn);
        gate = new ClusterGate<>(pin, new Probes(), new ClusterGate.Client() {});
    }

    @Nullable Login login() {
        return settings.login();
    }

    boolean hasCredentials() {
        return login() != null || settings.hasCertificate();
    }

    /** Sets the addresses whose majority decides which cluster {@link #send} talks to. */
    void chooseClusterAmong(List<HostPort> addresses) {
        endpoints = addresses;
    }

    /** Sends a request, provided that the node is a member of the chosen cluster. */
    CompletableFuture<Response> send(HostPort node, Request request, Timeouts timeouts) {
        return call(
                new Key(node, login()),
                timeouts.greeting(),
                dialed ->
                        admit(node, dialed, timeouts.greeting())
                                .thenCompose(
                                        greeting ->
                                                askIfWelcome(
                                                        dialed,
                                                        greeting,
                                                        request,
                                                        timeouts.response()))
                                .whenComplete(
                                        (answer, failure) -> {
                                            // Behind a load balancer, only a new connection can
                                            // reach another node.
                                            if (answer instanceof Response.NotLeader
                                                    || answer instanceof Response.Refused
                                                    || answer instanceof Response.Unknown) {
                                                dialed.connection().close();
                                            }
                                        }));
    }

    /**
     * Sends a request that has no secret, without logging in. It chooses no cluster, so that the
     * caller can report nodes that disagree or have not joined.
     */
    CompletableFuture<Response> query(HostPort node, Request request, Duration timeout) {
        return call(
                new Key(node, null),
                timeout,
                dialed -> ask(requireNotForeign(dialed), request, timeout));
    }

    /**
     * Returns a separate connection for queries, which the caller must close, or empty on a
     * failure.
     */
    Optional<Connection> connect(HostPort node, Duration timeout) {
        return onLoop(
                        () ->
                                dialer.dial(node, null, limit(timeout))
                                        .thenApply(this::requireNotForeign))
                .handle((dialed, failure) -> Optional.ofNullable(dialed).map(Dialed::connection))
                .join();
    }

    /**
     * Closes the connections to nodes that had not joined a cluster, so that they are identified
     * again.
     */
    void forgetNonMembers() {
        loop.execute(
                () ->
                        connections.values().stream()
                                .filter(each -> each.isDone() && isUsable(each))
                                .map(CompletableFuture::join)
                                .filter(dialed -> !dialed.node().cluster().isMember())
                                .toList()
                                .forEach(dialed -> dialed.connection().close()));
    }

    private CompletableFuture<Response> call(
            Key key,
            Duration connectTimeout,
            Function<Dialed, CompletableFuture<Response>> exchange) {
        return onLoop(
                () ->
                        connection(key, connectTimeout)
                                .thenCompose(
                                        dialed ->
                                                exchange.apply(dialed)
                                                        .whenComplete(
                                                                (answer, failure) ->
                                                                        closeIfFailed(
                                                                                dialed, failure))));
    }

    private static void closeIfFailed(Dialed dialed, @Nullable Throwable failure) {
        if (failure != null && NoAnswerException.of(failure).kind() != Kind.TOO_OLD) {
            dialed.connection()
                    .close(new IOException(NoAnswerException.of(failure).reason(), failure));
        }
    }

    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> task) {
        return CompletableFuture.supplyAsync(task, loop)
                .thenCompose(Function.identity())
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(NoAnswerException.of(failure)));
    }

    private CompletableFuture<Dialed> connection(Key key, Duration timeout) {
        return connections.compute(
                key,
                (same, existing) ->
                        existing != null && isUsable(existing)
                                ? existing
                                : dialer.dial(key.address(), key.login(), limit(timeout)));
    }

    private static boolean isUsable(CompletableFuture<Dialed> dialed) {
        return !dialed.isDone()
                || (!dialed.isCompletedExceptionally() && dialed.join().connection().isOpen());
    }

    private Dialed requireNotForeign(Dialed dialed) {
        Optional<String> mismatch = pin.mismatch(dialed.node().cluster());
        if (mismatch.isPresent()) {
            dialed.connection().close();
            throw new NoAnswerException(Kind.WRONG_CLUSTER, mismatch.get());
        }
        return dialed;
    }

    /** Checks the node's cluster, logs in, and returns the node's greeting. */
    private CompletableFuture<Response> admit(HostPort address, Dialed dialed, Duration timeout) {
        CompletableFuture<Optional<String>> verdict = new CompletableFuture<>();
        gate.judge(address, dialed.node(), verdict::complete);
        return verdict.thenCompose(
                objection -> {
                    if (objection.isPresent()) {
                        throw new NoAnswerException(
                                dialed.node().cluster().isMember()
                                        ? Kind.WRONG_CLUSTER
                                        : Kind.NOT_A_MEMBER,
                                objection.get());
                    }
                    dialed.connection().accept();
                    return dialer.within(limit(timeout), dialed.connection().greeting().copy());
                });
    }

    private CompletableFuture<Response> askIfWelcome(
            Dialed dialed, Response greeting, Request request, Duration timeout) {
        if (greeting instanceof Response.Welcome) {
            return ask(dialed, request, timeout);
        }
        return greeting instanceof Response.Refused refused && refused.code() == ErrorCode.DENIED
                ? CompletableFuture.completedFuture(greeting)
                : CompletableFuture.failedFuture(NoAnswerException.ofGreeting(greeting));
    }

    private CompletableFuture<Response> ask(Dialed dialed, Request request, Duration timeout) {
        return dialed.connection().conversation().understands(request)
                ? dialer.within(limit(timeout), dialed.connection().ask(request))
                : CompletableFuture.failedFuture(
                        new NoAnswerException(Kind.TOO_OLD, "runs an older version"));
    }

    /** Returns the timeout that the user has set, or else the given default. */
    Duration limit(Duration defaultTimeout) {
        return Objects.requireNonNullElse(settings.timeout(), defaultTimeout);
    }

    @Override
    public void close() {
        dialer.close();
        loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1_000);
    }

    /** Identifies nodes over the connections that later requests will use. */
    private final class Probes implements ClusterGate.Network<HostPort> {
        @Override
        public Runnable schedule(Runnable task, long delayNanos) {
            return dialer.schedule(task, delayNanos);
        }

        @Override
        public List<HostPort> knownAddresses() {
            return endpoints;
        }

        @Override
        public boolean isConfigured(HostPort address) {
            return endpoints.contains(address);
        }

        @Override
        public Runnable probe(
                HostPort address, boolean mayReuse, ClusterGate.ProbeListener listener) {
            CompletableFuture<Dialed> probe =
                    mayReuse
                            ? connection(new Key(address, login()), PROBE_TIMEOUT)
                            : dialer.dial(address, null, limit(PROBE_TIMEOUT));
            probe.whenCompleteAsync(
                    (dialed, failure) -> {
                        if (dialed != null) {
                            listener.resolved(dialed.hostCount());
                        }
                        listener.ended(dialed == null ? null : dialed.node());
                    },
                    loop);
            if (mayReuse) {
                return () -> {};
            }
            probe.thenAccept(dialed -> dialed.connection().close());
            return () -> probe.cancel(false);
        }
    }
}
