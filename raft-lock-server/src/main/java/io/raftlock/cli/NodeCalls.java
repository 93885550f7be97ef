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

    /** How long the leader's own address may take to answer before a relay is used instead. */
    private static final Duration DIRECT_TIMEOUT = Duration.ofMillis(300);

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

    /**
     * Names a connection.
     *
     * @param isForLeader whether the node may relay it, so that it no longer answers for itself
     */
    private record Key(HostPort address, @Nullable Login login, boolean isForLeader) {}

    /** Creates an instance that connects anonymously and without TLS. */
    NodeCalls() {
        this(new Settings(null, null, false, false, "", null));
    }

    NodeCalls(Settings settings) {
        this.settings = settings;
        dialer = new NodeDialer(loop, settings.tls(), settings.isTlsOptional(), settings.timeout());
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

    /** Sends a request to the node itself, provided that it is a member of the chosen cluster. */
    CompletableFuture<Response> send(HostPort node, Request request, Timeouts timeouts) {
        return callMember(
                new Key(node, login(), /* isForLeader= */ false),
                timeouts.greeting(),
                dialed -> ask(dialed, request, timeouts.response()));
    }

    /**
     * Like {@link #send}, for a request that the leader must answer. A follower relays it, unless
     * the leader answers at its own address: then the response is a redirect. If the request was
     * sent and is not {@linkplain LeaderCalls#isSafeToRepeat safe to repeat}, a missing answer
     * yields {@link Response.Unknown} instead of a failure.
     */
    CompletableFuture<Response> sendToLeader(HostPort node, Request request, Timeouts timeouts) {
        return callMember(
                leaderKey(node),
                timeouts.greeting(),
                dialed ->
                        onLeader(
                                dialed,
                                address -> leadsDirectly(address, node),
                                timeouts.greeting(),
                                () ->
                                        ask(dialed, request, timeouts.response())
                                                .exceptionally(
                                                        failure -> unknownOr(failure, request))));
    }

    private static Response unknownOr(Throwable failure, Request request) {
        NoAnswerException noAnswer = NoAnswerException.of(failure);
        if (noAnswer.kind() == Kind.TOO_OLD || LeaderCalls.isSafeToRepeat(request)) {
            throw noAnswer;
        }
        return new Response.Unknown(noAnswer.reason());
    }

    private CompletableFuture<Response> onLeader(
            Dialed dialed,
            Function<String, CompletableFuture<Boolean>> leadsDirectly,
            Duration timeout,
            Supplier<CompletableFuture<Response>> exchange) {
        return dialer.within(
                        limit(timeout).plus(DIRECT_TIMEOUT),
                        dialed.route().open(dialed.connection(), leadsDirectly))
                .thenCompose(
                        redirect ->
                                redirect.map(CompletableFuture::completedFuture)
                                        .orElseGet(exchange));
    }

    /**
     * Returns whether the leader soon answers at the address that a follower has named. If so, the
     * connection is kept for the request.
     */
    private CompletableFuture<Boolean> leadsDirectly(String leaderAddress, HostPort follower) {
        if (leaderAddress.isEmpty() || HostPort.parse(leaderAddress).equals(follower)) {
            return CompletableFuture.completedFuture(false);
        }
        HostPort address = HostPort.parse(leaderAddress);
        CompletableFuture<Dialed> dial = connection(leaderKey(address), PROBE_TIMEOUT);
        CompletableFuture<Response.@Nullable Route> route =
                dial.thenCompose(
                        dialed ->
                                admit(address, dialed, PROBE_TIMEOUT)
                                        .thenApply(greeting -> dialed.connection().route()));
        return dialer.within(DIRECT_TIMEOUT, route)
                .handle(
                        (reported, failure) -> {
                            boolean leads = reported != null && reported.leads();
                            if (!leads) {
                                dial.thenAccept(dialed -> dialed.connection().close());
                                dial.cancel(false);
                            }
                            return leads;
                        });
    }

    private Key leaderKey(HostPort address) {
        return new Key(address, login(), /* isForLeader= */ true);
    }

    private CompletableFuture<Response> callMember(
            Key key, Duration timeout, Function<Dialed, CompletableFuture<Response>> exchange) {
        return call(
                key,
                timeout,
                dialed ->
                        admit(key.address(), dialed, timeout)
                                .thenCompose(
                                        greeting ->
                                                ifWelcome(greeting, () -> exchange.apply(dialed)))
                                .whenComplete(
                                        (answer, failure) -> closeUnlessServed(dialed, answer)));
    }

    /** Behind a load balancer, only a new connection can reach another node. */
    private static void closeUnlessServed(Dialed dialed, @Nullable Response answer) {
        if (answer instanceof Response.NotLeader
                || answer instanceof Response.Refused
                || answer instanceof Response.Unknown) {
            dialed.connection().close();
        }
    }

    /**
     * Sends a request that has no secret, without logging in. It chooses no cluster, so that the
     * caller can report nodes that disagree or have not joined.
     */
    CompletableFuture<Response> query(HostPort node, Request request, Duration timeout) {
        return call(
                new Key(node, null, /* isForLeader= */ false),
                timeout,
                dialed -> ask(requireNotForeign(dialed), request, timeout));
    }

    /**
     * Asks a follower to relay the requests of {@link #queryThrough} to its leader, and returns
     * whether it does.
     */
    boolean openRelay(HostPort follower, Duration timeout) {
        return call(
                        new Key(follower, null, /* isForLeader= */ true),
                        timeout,
                        dialed -> {
                            requireNotForeign(dialed).connection().accept();
                            return dialer.within(
                                            limit(timeout), dialed.connection().greeting().copy())
                                    .thenCompose(greeting -> relayQueries(dialed, timeout));
                        })
                .handle((answer, failure) -> answer instanceof Response.Done)
                .join();
    }

    private CompletableFuture<Response> relayQueries(Dialed dialed, Duration timeout) {
        return dialed.connection().route() == null
                ? CompletableFuture.completedFuture(new Response.NotLeader(""))
                : onLeader(
                        dialed,
                        address -> CompletableFuture.completedFuture(false),
                        timeout,
                        () -> CompletableFuture.completedFuture(new Response.Done()));
    }

    /** Like {@link #query}, over the relay that {@link #openRelay} has opened, while it lasts. */
    CompletableFuture<Response> queryThrough(HostPort follower, Request request, Duration timeout) {
        return onLoop(
                () ->
                        Objects.requireNonNull(
                                        connections.get(
                                                new Key(follower, null, /* isForLeader= */ true)))
                                .thenCompose(dialed -> ask(dialed, request, timeout)));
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

    private static CompletableFuture<Response> ifWelcome(
            Response greeting, Supplier<CompletableFuture<Response>> exchange) {
        if (greeting instanceof Response.Welcome) {
            return exchange.get();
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
                            ? connection(leaderKey(address), PROBE_TIMEOUT)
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
