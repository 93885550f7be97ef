package io.raftlock.cli;

import io.raftlock.cli.NoAnswerException.Kind;
import io.raftlock.client.internal.link.IoThreads;
import io.raftlock.client.internal.link.NettyLoop;
import io.raftlock.client.internal.link.PlainConnection;
import io.raftlock.connection.ActiveTimeout;
import io.raftlock.connection.ClusterPin;
import io.raftlock.connection.IdentifiedNode;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Asks single nodes about themselves, over one connection per node and caller. {@link LeaderCalls}
 * shares its loop, transport and cluster. Owned by that loop; any thread may call. If there is no
 * answer, a future fails with a {@link NoAnswerException}.
 */
final class NodeCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCalls.class);

    final NettyLoop loop = new NettyLoop(new IoThreads(1));
    final Settings settings;
    final ClusterPin pin;
    final CommandTransport transport;

    private final Map<Key, Line> lines = new HashMap<>();

    /**
     * How to connect.
     *
     * @param tls null to connect in plaintext
     * @param isTlsOptional whether to fall back to plaintext for nodes without TLS
     * @param cluster the name or id that the cluster must have, or empty for any
     * @param timeout replaces the default timeouts of all calls, unless it is null
     */
    record Settings(
            @Nullable Login login,
            @Nullable TlsClient tls,
            boolean isTlsOptional,
            boolean hasCertificate,
            String cluster,
            @Nullable Duration timeout) {}

    /**
     * Names a connection.
     *
     * @param isRelayed whether the node passes the requests on to its leader
     */
    private record Key(HostPort address, @Nullable Login login, boolean isRelayed) {}

    NodeCalls(Settings settings) {
        this.settings = settings;
        pin = new ClusterPin(settings.cluster(), LOG::warn);
        transport = new CommandTransport(loop, settings, pin);
    }

    /** Sends a request with the caller's credentials, unless the node is of a foreign cluster. */
    CompletableFuture<Response> send(HostPort node, Request request, Duration timeout) {
        return call(new Key(node, settings.login(), /* isRelayed= */ false), request, timeout);
    }

    /** Sends a request that has no secret, without logging in. */
    CompletableFuture<Response> query(HostPort node, Request request, Duration timeout) {
        return call(new Key(node, null, /* isRelayed= */ false), request, timeout);
    }

    /** Like {@link #query}, for the leader of a follower that relays. */
    CompletableFuture<Response> queryThrough(HostPort follower, Request request, Duration timeout) {
        return call(new Key(follower, null, /* isRelayed= */ true), request, timeout);
    }

    /** Closes the connections to nodes that had not joined, so that they are identified again. */
    void forgetNonMembers() {
        loop.execute(
                () ->
                        List.copyOf(lines.values()).stream()
                                .filter(line -> !line.isMember)
                                .forEach(line -> line.failed("has not joined a cluster")));
    }

    private CompletableFuture<Response> call(Key key, Request request, Duration timeout) {
        return CompletableFuture.supplyAsync(
                        () -> lines.computeIfAbsent(key, Line::new).ask(request, limit(timeout)),
                        loop::execute)
                .thenCompose(Function.identity());
    }

    /** Returns the timeout that the user has set, or else the given default. */
    Duration limit(Duration defaultTimeout) {
        return Objects.requireNonNullElse(settings.timeout(), defaultTimeout);
    }

    @Override
    public void close() {
        loop.shutDown();
    }

    /** One connection. Any failure closes it, and fails all its requests. */
    private final class Line extends PlainConnection {
        private final Key key;
        private final CompletableFuture<Response> greeting = new CompletableFuture<>();
        private final CompletableFuture<Response> failure = new CompletableFuture<>();
        private long term;
        private boolean isMember;

        Line(Key key) {
            super(transport, key.address(), key.login());
            this.key = key;
        }

        CompletableFuture<Response> ask(Request request, Duration timeout) {
            return within(timeout, greeting::thenAccept)
                    .thenCompose(
                            answer ->
                                    answer instanceof Response.Refused
                                            ? greeting
                                            : within(timeout, handler -> send(request, handler)));
        }

        /** Gives the node this much time for a step. */
        private CompletableFuture<Response> within(
                Duration limit, Consumer<Consumer<Response>> step) {
            String origin = limit.equals(settings.timeout()) ? " (--timeout)" : "";
            ActiveTimeout timeout =
                    new ActiveTimeout(
                            (task, delayNanos) -> loop.schedule(task, delayNanos)::cancel,
                            limit,
                            () -> failed("no answer within " + limit.toMillis() + " ms" + origin));
            CompletableFuture<Response> answer = new CompletableFuture<>();
            step.accept(answer::complete);
            return answer.applyToEither(failure, Function.identity())
                    .whenComplete((response, thrown) -> timeout.cancel());
        }

        @Override
        protected void pushed(Response push) {
            if (push instanceof Response.Route route) {
                term = route.term();
            } else if (key.isRelayed() && push instanceof Response.NotLeader) {
                // After its relay has ended, the node would answer by itself.
                failed("has lost contact with the leader");
            }
        }

        @Override
        public void identified(IdentifiedNode node) {
            isMember = node.cluster().isMember();
            pin.mismatch(node.cluster())
                    .ifPresentOrElse(
                            reason -> fail(new NoAnswerException(Kind.WRONG_CLUSTER, reason)),
                            handshake::proceed);
        }

        @Override
        public void finished(Response answer) {
            if (!(answer instanceof Response.Welcome
                    || LeaderCalls.isRefused(answer, ErrorCode.DENIED))) {
                fail(NoAnswerException.ofGreeting(answer));
            } else if (key.isRelayed()) {
                send(
                        new Request.Relay(term, /* move= */ 0),
                        relayed -> {
                            if (relayed instanceof Response.Done) {
                                greeting.complete(answer);
                            } else {
                                failed("does not relay to the leader");
                            }
                        });
            } else {
                greeting.complete(answer);
            }
        }

        @Override
        public void failed(String reason) {
            fail(new NoAnswerException(Kind.UNREACHABLE, reason));
        }

        @Override
        public void closed(String reason) {
            fail(transport.failureAt(key.address()).orElseThrow());
        }

        private void fail(NoAnswerException why) {
            lines.remove(key, this);
            socket.close();
            failure.completeExceptionally(why);
        }
    }
}
