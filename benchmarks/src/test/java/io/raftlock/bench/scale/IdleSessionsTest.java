package io.raftlock.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

class IdleSessionsTest {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final Duration TTL = Duration.ofMillis(400);

    private final AtomicInteger keepAlives = new AtomicInteger();

    @Test
    void sessionsAreKeptAliveAndLostWithTheirConnections() throws Exception {
        try (ScriptedNode node = new ScriptedNode(request -> Optional.of(answer(request)));
                IdleSessions sessions = new IdleSessions(node.address(), TTL, 2)) {
            sessions.growTo(5);
            Await.until("each connection is used again", BOUND, () -> keepAlives.get() >= 10);
            assertThat(sessions.lost()).isZero();
            node.close();
            Await.until("two connections and that of the rest", BOUND, () -> sessions.lost() == 3);
        }
    }

    private Response answer(Request request) {
        if (request instanceof Request.KeepAlive) {
            keepAlives.incrementAndGet();
            return new Response.KeptAlive(1, List.of(), List.of());
        }
        return request instanceof Request.Hello
                ? new Response.Welcome(6, "n1")
                : new Response.SessionOpened(new SessionId(7), TTL.toMillis());
    }
}
