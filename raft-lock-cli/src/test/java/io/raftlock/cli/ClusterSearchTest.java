package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.Membership;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The search for the members and for the leader, through nodes that answer in various ways. */
class ClusterSearchTest {
    private static final Duration LIMIT = Duration.ofMillis(300);
    private static final Request REQUEST = new Request.ReadBackup("secret", 0, 0);

    /** A node that greets, and gives these answers one after the other, the last one for ever. */
    private static ScriptedNode node(Response... answers) {
        Deque<Response> left = new ArrayDeque<>(List.of(answers));
        return new ScriptedNode(
                request ->
                        Optional.of(
                                request instanceof Request.Hello
                                        ? new Response.Welcome(6, "n1")
                                        : left.size() > 1 ? left.remove() : left.element()));
    }

    private static Response ask(ScriptedNode... nodes) throws InterruptedException {
        try (NodeCalls calls = PlainCalls.open()) {
            List<HostPort> addresses =
                    List.of(nodes).stream().map(node -> HostPort.parse(node.address())).toList();
            return new LeaderCalls(calls, addresses, Duration.ofSeconds(10)).ask(REQUEST);
        }
    }

    @Test
    void aFollowerNamesTheLeader() throws InterruptedException {
        Response answer = new Response.ChangeAccepted(1);
        try (ScriptedNode leader = node(answer);
                ScriptedNode follower = node(new Response.NotLeader(leader.address()))) {
            assertThat(ask(follower)).isEqualTo(answer);
        }
    }

    @Test
    void theRequestIsRepeatedUntilALeaderHasTheAnswer() throws InterruptedException {
        Response answer = new Response.ChangeAccepted(1);
        try (ScriptedNode node =
                node(
                        new Response.NotLeader(""),
                        new Response.Refused(ErrorCode.BUSY, "busy"),
                        new Response.Unknown("lost its leadership"),
                        answer)) {
            assertThat(ask(node)).isEqualTo(answer);
        }
    }

    @Test
    void theSearchForALeaderEndsWithWhatEachNodeHasAnswered() {
        try (ScriptedNode follower = node(new Response.NotLeader(""));
                NodeCalls calls = PlainCalls.open()) {
            LeaderCalls leader =
                    new LeaderCalls(calls, List.of(HostPort.parse(follower.address())), LIMIT);
            assertThatThrownBy(() -> leader.ask(REQUEST))
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            failure -> assertThat(failure.exitCode()).isEqualTo(1))
                    .hasMessage(
                            "there is no leader, so check that a majority of the members is running: "
                                    + follower.address()
                                    + " (knows of no leader)");
        }
    }

    @Test
    void aNewClusterNamesNoMembers() {
        try (ScriptedNode node = nodeWithoutMembers(status("LEADER", "n1"))) {
            assertThat(searchFailure(node.address()).exitCode()).isEqualTo(2);
            assertThat(searchFailure(node.address()))
                    .hasMessageStartingWith("the members are fixed until all of them");
        }
    }

    @Test
    void whereNobodyLeadsOrAnswersTheSearchSaysSo() throws IOException {
        try (ScriptedNode node = nodeWithoutMembers(status("CANDIDATE", ""))) {
            assertThat(searchFailure(node.address()).exitCode()).isEqualTo(1);
        }
        String nobody = TestPorts.unusedAddress();
        assertThat(searchFailure(nobody).exitCode()).isEqualTo(1);
        assertThat(SocketErrors.normalize(searchFailure(nobody).getMessage()))
                .endsWith(nobody + " (Connection refused)");
    }

    private static ScriptedNode nodeWithoutMembers(Response status) {
        return new ScriptedNode(
                request ->
                        Optional.of(
                                request instanceof Request.Hello
                                        ? new Response.Welcome(6, "n1")
                                        : request instanceof Request.Status
                                                ? status
                                                : new Membership(0, List.of())));
    }

    private static CommandException searchFailure(String address) {
        List<Endpoint> endpoints = List.of(new Endpoint(HostPort.parse(address)));
        try (StatusProbe probe = new StatusProbe(PlainCalls.open())) {
            new MemberSearch(probe, LIMIT).find(endpoints);
            throw new AssertionError("found members");
        } catch (CommandException failure) {
            return failure;
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    private static NodeStatus status(String role, String leader) {
        return new NodeStatus("n1", role, 2, leader, 9, "d1", 1, 2, 3);
    }
}
