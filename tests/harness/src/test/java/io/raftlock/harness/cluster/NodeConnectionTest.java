package io.raftlock.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class NodeConnectionTest {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final Response OPENED = new Response.SessionOpened(new SessionId(7), 10_000);

    @Test
    void anAnswerOfAnotherKindFailsTheSession() throws Exception {
        Response denied = new Response.Refused(ErrorCode.DENIED, "no");
        try (ScriptedNode node = ScriptedNode.withAnswer(denied);
                NodeConnection connection = NodeConnection.open(node.address(), BOUND)) {
            assertThat(connection.call(new Request.Status())).isEqualTo(denied);
            assertThat(PlainSession.open(connection, BOUND, "test"))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withMessageContaining("expected SessionOpened")
                    .withMessageContaining("DENIED");
        }
    }

    @Test
    void oneConnectionOpensManySessions() throws Exception {
        try (ScriptedNode node = ScriptedNode.withAnswer(OPENED);
                NodeConnection connection = NodeConnection.open(node.address(), BOUND)) {
            for (int i = 0; i < 3; i++) {
                assertThat(PlainSession.open(connection, BOUND, "test")).succeedsWithin(BOUND);
            }
        }
    }

    @Test
    void aRequestThatCannotBeEncodedFailsAtOnceAndClosesTheConnection() throws Exception {
        Request huge = new Request.DescribeCaller("x".repeat(ProtocolLimits.MAX_FRAME_BYTES));
        try (ScriptedNode node = ScriptedNode.withAnswer(OPENED);
                NodeConnection connection = NodeConnection.open(node.address(), BOUND)) {
            assertThatThrownBy(() -> connection.call(huge))
                    .hasRootCauseInstanceOf(IllegalArgumentException.class);
            assertThat(connection.isOpen()).isFalse();
        }
    }

    @Test
    void whatIsInFlightFailsWhenTheNodeIsGone() throws Exception {
        ScriptedNode node =
                new ScriptedNode(
                        request ->
                                request instanceof Request.Hello
                                        ? Optional.of(new Response.Welcome(6, "n1"))
                                        : Optional.empty());
        try (NodeConnection connection = NodeConnection.open(node.address(), BOUND)) {
            CompletableFuture<Void> closed = new CompletableFuture<>();
            connection.onClose(() -> closed.complete(null));
            CompletableFuture<Response> answer = connection.ask(new Request.Status());
            node.close();
            assertThat(answer)
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(IOException.class);
            assertThat(closed).succeedsWithin(BOUND);
            assertThat(connection.isOpen()).isFalse();
        }
        assertThatThrownBy(() -> NodeConnection.open(node.address(), BOUND))
                .hasMessage("cannot connect to " + node.address());
        assertThat(ClusterStatus.of(List.of(node.address())).nodes()).isEmpty();
    }
}
