package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.connection.ClusterPin;
import io.raftlock.connection.Connection;
import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.gateway.Connector;
import io.raftlock.server.gateway.Follower;
import io.raftlock.server.gateway.GatewayCaller;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.wire.HttpNumbers;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** How a follower forwards requests to the leader. */
class GatewayTest {

    /** Such a leader would keep the wait for good. */
    @Test
    void underAnOlderLeaderAWaitThatAsksToKeepItsPlaceLeavesTheQueue() {
        SessionKey session = new SessionKey(new SessionId(1), new SessionSecret(1, 2), 30_000);
        RequestNumber number = new RequestNumber(HttpNumbers.LOWEST);
        List<Long> cancelled = new CopyOnWriteArrayList<>();
        Function<Request, Response> script =
                request -> {
                    if (request instanceof Request.Hello) {
                        return new Response.Welcome(2, "n2");
                    } else if (request instanceof Request.Attach) {
                        return new Response.Attached(session.id());
                    } else if (request instanceof Request.Acquire) {
                        return new Response.Queued(1);
                    } else if (request instanceof Request.CancelAcquire cancel) {
                        cancelled.add(cancel.acquireNumber());
                        return new Response.Cancelled();
                    }
                    return new Response.KeptAlive(0, List.of(), cancelled, List.of());
                };
        EventLoopGroup threads = Sockets.loops(1, "gateway-test");
        try (ScriptedNode older = new ScriptedNode(script.andThen(Optional::of))) {
            EventLoop loop = threads.next();
            GatewayNode node = new Follower(older.address());
            Connector connector = new Connector(loop, node, null);
            Gateway gateway = new Gateway(connector, new Links(node, connector, 1));
            Call call =
                    new Call(
                            new HttpCaller("127.0.0.1", "", null, ""),
                            null,
                            new CompletableFuture<>());
            LockRequest lock = new LockRequest(new LockName("any"), number.value(), 0, "");
            Acquisition acquisition = new Acquisition(gateway, call, session, number, lock, true);
            CompletableFuture<?> answer =
                    CompletableFuture.completedFuture(0L).thenComposeAsync(acquisition::run, loop);

            assertThatThrownBy(() -> answer.get(1, TimeUnit.MINUTES))
                    .hasMessageContaining("was not granted in time");
            assertThat(cancelled).containsExactly(number.value());
        } finally {
            Sockets.stop(threads).awaitUninterruptibly();
        }
    }

    @Test
    void aWaitThatTimesOutReturnsAGrantWhosePushWasLost() throws Exception {
        SessionKey session = new SessionKey(new SessionId(1), new SessionSecret(1, 2), 30_000);
        RequestNumber number = new RequestNumber(HttpNumbers.LOWEST);
        List<Long> cancelled = new CopyOnWriteArrayList<>();
        Function<Request, Response> script =
                request ->
                        switch (request.kind()) {
                            case HELLO -> new Response.Welcome(ProtocolLimits.NEWEST_VERSION, "n2");
                            case ATTACH -> new Response.Attached(session.id());
                            case ACQUIRE -> new Response.Queued(1);
                            case CANCEL_ACQUIRE -> {
                                cancelled.add(((Request.CancelAcquire) request).acquireNumber());
                                yield new Response.Cancelled();
                            }
                            default ->
                                    new Response.KeptAlive(
                                            0,
                                            List.of(new Response.Grant(number.value(), 77, 0)),
                                            cancelled,
                                            List.of());
                        };
        EventLoopGroup threads = Sockets.loops(1, "gateway-test");
        try (ScriptedNode leader = new ScriptedNode(script.andThen(Optional::of))) {
            EventLoop loop = threads.next();
            GatewayNode node = new Follower(leader.address());
            Connector connector = new Connector(loop, node, null);
            Call call =
                    new Call(
                            new HttpCaller("127.0.0.1", "", null, ""),
                            null,
                            new CompletableFuture<>());
            Acquisition acquisition =
                    new Acquisition(
                            new Gateway(connector, new Links(node, connector, 1)),
                            call,
                            session,
                            number,
                            new LockRequest(new LockName("any"), number.value(), 0, ""),
                            false);
            assertThat(
                            CompletableFuture.completedFuture(1L)
                                    .thenComposeAsync(acquisition::run, loop)
                                    .get(1, TimeUnit.MINUTES)
                                    .get("token")
                                    .asText())
                    .isEqualTo("77");
        } finally {
            Sockets.stop(threads).awaitUninterruptibly();
        }
    }

    @Test
    void aPendingRequestLeavesASilentLeaderAsSoonAsTheNodeHasLostIt() {
        SilentCluster cluster = new SilentCluster();
        Link link =
                new Links(cluster, cluster, 1)
                        .get(new HttpCaller("127.0.0.1", "", null, ""), null, session -> false);
        cluster.runShortTimers();
        assertThat(link.welcome()).isNotDone();

        cluster.leaderId = "n3";
        cluster.runShortTimers();

        assertThat(link.welcome().getNow(null)).isInstanceOf(Response.Unknown.class);
        assertThat(cluster.shortTimers).as("an idle gateway does not poll").isEmpty();
    }

    /** A leader that never responds, and a clock on which no timeout is ever reached. */
    private static final class SilentCluster implements GatewayNode, GatewayPlatform {
        final List<Runnable> shortTimers = new ArrayList<>();
        String leaderId = "n2";

        void runShortTimers() {
            List<Runnable> due = List.copyOf(shortTimers);
            shortTimers.clear();
            due.forEach(Runnable::run);
        }

        @Override
        public Future<?> schedule(Runnable task, long delayMillis) {
            if (delayMillis < 100) {
                shortTimers.add(task);
            }
            return new CompletableFuture<>();
        }

        @Override
        public Link toLeader(Leadership leadership, GatewayCaller caller) {
            return new Link(
                    this,
                    null,
                    (hello, pushes) ->
                            new Connection(new EmbeddedChannel().eventLoop(), hello, pushes));
        }

        @Override
        public Leadership leadership() {
            return new Leadership("FOLLOWER", 1, false, leaderId);
        }

        @Override
        public String addressOfOther(String memberId) {
            return memberId + ":1";
        }

        @Override
        public ClientPort clientPort() {
            throw new UnsupportedOperationException("this node never leads");
        }

        @Override
        public ClusterIdentity identity() {
            return ClusterIdentity.UNKNOWN;
        }

        @Override
        public ClusterPin cluster() {
            return new ClusterPin("", warning -> {});
        }

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public boolean isStopping() {
            return false;
        }

        @Override
        public InternalLimits limits() {
            return InternalLimits.STANDARD;
        }
    }

    @Test
    @Tag("slow")
    void aLeaderThatDoesNotAnswerIsNamedWithItsAddress() {
        EventLoopGroup threads = Sockets.loops(1, "gateway-test");
        try (ScriptedNode silent = new ScriptedNode(request -> Optional.empty())) {
            EventLoop loop = threads.next();
            GatewayNode node = new Follower(silent.address());
            Connector connector = new Connector(loop, node, null);
            Gateway gateway = new Gateway(connector, new Links(node, connector, 1));
            HttpCaller caller = new HttpCaller("127.0.0.1", "", null, "");
            CompletableFuture<Response> answer =
                    CompletableFuture.completedFuture(new Request.DescribeCaller(""))
                            .thenComposeAsync(request -> gateway.ask(caller, request), loop);
            assertThatThrownBy(() -> answer.get(1, TimeUnit.MINUTES))
                    .hasMessageContaining(
                            "the leader n2 at its client address " + silent.address());
        } finally {
            Sockets.stop(threads).awaitUninterruptibly();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "foreign"})
    void onlyALeaderOfTheSameClusterGetsTheCallersSecret(String clusterId) throws Exception {
        Login login = new Login("billing", "secret");
        List<Request> received = new CopyOnWriteArrayList<>();
        EventLoopGroup threads = Sockets.loops(1, "gateway-test");
        try (ScriptedNode leader =
                new ScriptedNode(
                        request -> {
                            received.add(request);
                            return Optional.of(
                                    request instanceof Request.Hello
                                            ? new Response.Welcome(4, "n2")
                                            : new Response.ClusterView(clusterId, List.of()));
                        })) {
            EventLoop loop = threads.next();
            Connector connector = new Connector(loop, new Follower(leader.address()), null);
            Response greeting =
                    loop.submit(
                                    () ->
                                            connector
                                                    .toNode(
                                                            leader.address(),
                                                            new HttpCaller(
                                                                    "127.0.0.1", "", login, ""))
                                                    .welcome())
                            .get()
                            .get();

            assertThat(greeting instanceof Response.Welcome).isEqualTo(clusterId.equals("own"));
            assertThat(
                            received.contains(
                                    new Request.Hello(2, ProtocolLimits.NEWEST_VERSION, login)))
                    .isEqualTo(clusterId.equals("own"));
        } finally {
            Sockets.stop(threads).awaitUninterruptibly();
        }
    }
}
