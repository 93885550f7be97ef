package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Nodes that respond to only some of the probe's requests. */
@Tag("slow")
class StatusProbeTest {
    private static final Response.Membership MEMBERSHIP = new Response.Membership(0, List.of());

    @Test
    void aRequestThatTimesOutIsRepeated() {
        try (ScriptedNode node = nodeThatIgnores(first(Request.DescribeMembership.class))) {
            assertThat(ask(node).get(0))
                    .isInstanceOfSatisfying(
                            NodeAnswer.Up.class,
                            up -> assertThat(up.membership()).contains(MEMBERSHIP));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Request.DescribeMembership.class, Request.DescribeProgress.class})
    void aNodeThatLeavesARequestUnansweredIsDown(Class<?> ignored) {
        try (ScriptedNode node = nodeThatIgnores(ignored::isInstance)) {
            assertThat(ask(node).get(0))
                    .isInstanceOfSatisfying(
                            NodeAnswer.Down.class,
                            down -> assertThat(down.why()).isEqualTo("no answer within 2000 ms"));
        }
    }

    @Test
    void aNodeWhoseDiskBlocksTheMemberListIsStillUp() {
        try (ScriptedNode node = nodeThatIgnores(Request.Members.class::isInstance)) {
            assertThat(ask(node).get(0)).isInstanceOf(NodeAnswer.Up.class);
        }
    }

    @Test
    void allRequestsShareOneConnection() {
        AtomicInteger connections = new AtomicInteger();
        try (ScriptedNode node =
                nodeThatIgnores(
                        request ->
                                request instanceof Request.Hello
                                        && connections.incrementAndGet() > 1)) {
            assertThat(new CapturedProgram().run("status", "--endpoints", node.address())).isZero();
            assertThat(connections).hasValue(1);
        }
    }

    @Test
    void theTimeoutCanBeSet() {
        try (ScriptedNode node = nodeThatIgnores(request -> true)) {
            CapturedProgram program = new CapturedProgram();
            assertThat(program.run("status", "--endpoints", node.address(), "--timeout", "70ms"))
                    .isEqualTo(1);
            assertThat(program.out()).contains("no answer within 70 ms");
            assertThat(program.run("status", "--endpoints", node.address(), "--timeout", "0s"))
                    .isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "check n1"})
    void aTimeoutThatWasSetIsNamed(String command) {
        try (ScriptedNode node = nodeThatIgnores(request -> true)) {
            CapturedProgram program = new CapturedProgram();
            String line = "%s --endpoints %s --timeout 70ms".formatted(command, node.address());

            assertThat(program.run(line.split(" "))).isEqualTo(1);

            assertThat(program.out() + program.err()).contains("within 70 ms (--timeout)");
        }
    }

    private static Predicate<Request> first(Class<? extends Request> type) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return request -> type.isInstance(request) && isFirst.getAndSet(false);
    }

    private static ScriptedNode nodeThatIgnores(Predicate<Request> isIgnored) {
        return new ScriptedNode(
                request ->
                        isIgnored.test(request)
                                ? Optional.empty()
                                : Optional.of(responseTo(request)));
    }

    private static Response responseTo(Request request) {
        return switch (request.kind()) {
            case HELLO -> new Response.Welcome(ProtocolLimits.NEWEST_VERSION, "n1");
            case STATUS -> new Response.NodeStatus("n1", "LEADER", 2, "n1", 9, "d1", 1, 2, 3);
            default -> MEMBERSHIP;
        };
    }

    private static List<NodeAnswer> ask(ScriptedNode... nodes) {
        List<Endpoint> endpoints =
                Stream.of(nodes).map(node -> new Endpoint(HostPort.parse(node.address()))).toList();
        try (StatusProbe probe = new StatusProbe(PlainCalls.open())) {
            return probe.ask(endpoints).answers();
        }
    }
}
