package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.gateway.ScriptedLeader;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Connections of one host at a leader that answers at a limited rate. */
class RedisConnectionTest {
    private static final int PIPELINE = 100;
    private static final long MILLIS_PER_TRANSACTION = 1;

    private final ScriptedLeader leader =
            new ScriptedLeader(RedisConnectionTest::respond, MILLIS_PER_TRANSACTION);
    private final Backlog backlog = new Backlog(256 << 20);
    private final Commands.Shared shared =
            new Commands.Shared(
                    null,
                    new Upstreams(null, leader, 10_000, 1),
                    new Scripts(),
                    new RedisMetrics(() -> 0),
                    null,
                    null,
                    1);

    private static Optional<Response> respond(Request request) {
        return Optional.of(
                switch (request) {
                    case Request.OpenSession open ->
                            new Response.SessionOpened(new SessionId(1), open.ttlMillis());
                    case Request.KeepAlive _ ->
                            new Response.KeptAlive(0, List.of(), List.of(), List.of());
                    case Request _ -> new Response.Transacted(new KeyResult(1, false, List.of()));
                });
    }

    private EmbeddedChannel sendPipeline(int id) {
        Commands.Events ignored =
                (Commands.Events)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Commands.Events.class},
                                (_, _, _) -> false);
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast(
                        new RedisConnection(
                                channel,
                                new Commands(shared, id, "host", ignored),
                                backlog.new Share(),
                                shared.metrics(),
                                leader::nanoTime));
        channel.writeInbound(
                IntStream.range(0, PIPELINE)
                        .mapToObj(
                                n ->
                                        new RespDecoder.Command(
                                                List.of(
                                                        "SET",
                                                        id + "/" + n,
                                                        "me",
                                                        "NX",
                                                        "PX",
                                                        "60000"),
                                                20))
                        .toArray());
        return channel;
    }

    private static List<String> replies(EmbeddedChannel channel) {
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = channel.readOutbound();
                bytes != null;
                bytes = channel.readOutbound()) {
            text.append(bytes.toString(StandardCharsets.US_ASCII));
            bytes.release();
        }
        return text.toString().lines().toList();
    }

    @Test
    void aBurstThatTakesLongerThanTheTimeoutOfACommandIsAnsweredInFull() {
        List<EmbeddedChannel> channels =
                IntStream.range(0, 100).mapToObj(this::sendPipeline).toList();

        for (int step = 0; step < 1_500; step++) {
            channels.forEach(EmbeddedChannel::runPendingTasks);
            leader.advance(10);
        }

        assertThat(channels)
                .allSatisfy(
                        channel ->
                                assertThat(replies(channel))
                                        .hasSize(PIPELINE)
                                        .noneMatch(reply -> reply.startsWith("-")));
    }
}
