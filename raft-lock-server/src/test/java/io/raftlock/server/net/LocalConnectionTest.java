package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.gateway.Connector;
import io.raftlock.server.gateway.GatewayCaller;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A gateway's connection to its own node. */
class LocalConnectionTest {
    private record Caller(String address, String certificateName, Login login)
            implements GatewayCaller {}

    private record Node(Leadership leadership, FrontEnd frontEnd, Response refusal)
            implements GatewayNode {}

    private static final Caller ANYONE = new Caller("here", "", null);

    private final TestLeader leader =
            new TestLeader(Snapshot.OLDEST_WRITTEN_FORMAT, Long.MAX_VALUE);
    private final EventLoopGroup loops = Sockets.loops(1, "gateway-test");
    private final EventLoop loop = loops.next();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void stopLoop() {
        Sockets.stop(loops).syncUninterruptibly();
    }

    private Connector connector(Response refusal) {
        return new Connector(loop, new Node(leader.log.leadership(), leader.frontEnd, refusal));
    }

    private static void ask(Connector connector, int questions, Consumer<ResponseFrame> handler) {
        GatewayPlatform.Connection connection =
                connector.connect(
                        ANYONE,
                        frame -> {
                            if (frame.callId() > 1) {
                                handler.accept(frame);
                            }
                        },
                        () -> {});
        int version = ProtocolLimits.NEWEST_VERSION;
        connection.send(
                new RequestFrame(
                        ProtocolLimits.DEFAULT_GROUP, 1, new Request.Hello(version, version)));
        for (int i = 0; i < questions; i++) {
            connection.send(
                    new RequestFrame(
                            ProtocolLimits.DEFAULT_GROUP, 2 + i, new Request.DescribeRedisPort()));
        }
    }

    private void renderSlowly(ResponseFrame frame) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(25);
        while (System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
        events.add("slow " + frame.callId());
    }

    @Test
    void responsesThatAreSlowToRenderLetOtherCallersPass() throws InterruptedException {
        Connector connector = connector(null);
        loop.execute(
                () -> {
                    ask(connector, 3, this::renderSlowly);
                    ask(connector, 1, _ -> events.add("other"));
                });

        List<String> order = new ArrayList<>();
        while (order.size() < 4) {
            order.add(events.poll(1, TimeUnit.MINUTES));
        }
        assertThat(order)
                .containsSubsequence("slow 2", "slow 3", "slow 4")
                .containsSubsequence("other", "slow 3");
    }

    @Test
    void theRedisResultsThatAreDueTakeOneTurn() throws InterruptedException {
        // The node answers each greeting with this.
        Connector redis = connector(new Response.Transacted(new KeyResult(1, false, List.of())));
        loop.execute(
                () -> {
                    GatewayPlatform.Connection connection =
                            redis.connect(
                                    ANYONE,
                                    frame -> {
                                        if (!frame.isPush()) {
                                            renderSlowly(frame);
                                        }
                                    },
                                    () -> {});
                    for (int callId = 1; callId <= 3; callId++) {
                        connection.send(
                                new RequestFrame(
                                        ProtocolLimits.DEFAULT_GROUP,
                                        callId,
                                        new Request.Hello(1, 1)));
                    }
                    ask(connector(null), 1, _ -> events.add("other"));
                });

        List<String> order = new ArrayList<>();
        while (order.size() < 4) {
            order.add(events.poll(1, TimeUnit.MINUTES));
        }
        assertThat(order).containsExactly("slow 1", "slow 2", "slow 3", "other");
    }

    private Response askOwnNode(Connector connector) throws Exception {
        String own = leader.frontEnd.ownAddress();
        return loop.submit(() -> connector.askMember(own, ANYONE, new Request.DescribeRedisPort()))
                .get()
                .get(1, TimeUnit.MINUTES);
    }

    @Test
    void theOwnNodeAnswersAQuestionWithoutARelay() throws Exception {
        assertThat(askOwnNode(connector(null))).isInstanceOf(Response.RedisPort.class);
    }

    @Test
    void aQuestionToTheOwnNodeGetsTheRefusalOfItsGreeting() throws Exception {
        Response refusal = new Response.Unknown("closed");

        assertThat(askOwnNode(connector(refusal))).isEqualTo(refusal);
    }
}
