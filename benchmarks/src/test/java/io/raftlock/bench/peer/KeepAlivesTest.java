package io.raftlock.bench.peer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class KeepAlivesTest {
    private static final Response KEPT = new Response.KeptAlive(1, List.of(), List.of());

    @Test
    void theLeaderIsFoundAndKeepsTheSessionAlive() throws Exception {
        try (ScriptedNode follower = follower();
                ScriptedNode leader = leader(KEPT);
                KeepAlives keepAlives =
                        KeepAlives.open(List.of(follower.address(), leader.address()))) {
            keepAlives.renew();
            keepAlives.renew();
        }
    }

    @Test
    void withoutALeaderTheLastAnswerIsReported() {
        try (ScriptedNode follower = follower()) {
            assertThatThrownBy(() -> KeepAlives.open(List.of(follower.address())))
                    .hasMessage("no node opens a session")
                    .hasStackTraceContaining("NotLeader[leaderAddress=elsewhere:1]");
        }
    }

    @Test
    void aKeepAliveThatIsRefusedFails() {
        Response refused = new Response.Refused(ErrorCode.SESSION_EXPIRED, "too late");
        try (ScriptedNode leader = leader(refused);
                KeepAlives keepAlives = KeepAlives.open(List.of(leader.address()))) {
            assertThatThrownBy(keepAlives::renew).hasMessageContaining("SESSION_EXPIRED");
        }
    }

    private static ScriptedNode follower() {
        return ScriptedNode.withAnswer(new Response.NotLeader("elsewhere:1"));
    }

    private static ScriptedNode leader(Response toKeepAlive) {
        return new ScriptedNode(
                request ->
                        Optional.of(
                                Map.of(
                                                Request.Kind.HELLO,
                                                new Response.Welcome(
                                                        ProtocolLimits.NEWEST_VERSION, "n1"),
                                                Request.Kind.OPEN_SESSION,
                                                new Response.SessionOpened(
                                                        new SessionId(7), 10_000),
                                                Request.Kind.KEEP_ALIVE,
                                                toKeepAlive,
                                                Request.Kind.CLOSE_SESSION,
                                                new Response.SessionClosed())
                                        .get(request.kind())));
    }
}
