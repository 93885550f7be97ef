package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

class StatusCommandTest {
    @TempDir private Path folder;

    private final CapturedProgram program = new CapturedProgram();

    @Test
    void statusNeedsToKnowWhomToAsk() {
        assertThat(program.run("status")).isEqualTo(2);
        assertThat(program.err()).contains("--endpoints", "--config");
    }

    @Test
    void statusTakesEndpointsOrAConfiguration() {
        assertThat(program.run("status", "--endpoints", "a:1", "--config", "b.yaml")).isEqualTo(2);
        assertThat(program.err()).contains("mutually exclusive");
    }

    @Test
    void statusNamesAnAddressThatIsNone() {
        assertThat(program.run("status", "--endpoints", "a:1,b")).isEqualTo(2);
        assertThat(program.err()).contains("found \"b\", expected host:port");
    }

    @Test
    void statusNamesAMissingConfiguration() {
        assertThat(program.run("status", "--config", folder.resolve("x.yaml").toString()))
                .isEqualTo(2);
        assertThat(program.err()).contains("x.yaml: does not exist");
    }

    @Test
    void aNodeThatIsOpenToStrangersIsWarnedOf() throws IOException {
        try (ScriptedNode node =
                new ScriptedNode(
                        request ->
                                Optional.of(
                                        switch (request.kind()) {
                                            case HELLO -> new Response.Welcome(6, "n1");
                                            case DESCRIBE_EXPOSURE ->
                                                    new Response.Exposure("has no users");
                                            default -> status("n1", "LEADER");
                                        }))) {
            assertThat(program.run("status", "--json", "--endpoints", node.address())).isZero();
            assertThat(program.err()).startsWith("insecure: n1 has no users");
            assertThat(program.json().at("/nodes/0/insecure").asText()).isEqualTo("has no users");
        }
    }

    @Test
    void statusEndsWithTheVersionAndTheStartTime() throws IOException {
        try (ScriptedNode node =
                new ScriptedNode(
                        request ->
                                Optional.of(
                                        switch (request.kind()) {
                                            case HELLO -> new Response.Welcome(6, "n1");
                                            case DESCRIBE_NODE ->
                                                    new Response.NodeInfo(
                                                            "1.2.3", 86_401_500, 7, 7, false);
                                            default -> status("n1", "LEADER");
                                        }))) {
            assertThat(program.run("status", "--json", "--endpoints", node.address())).isZero();
            assertThat(program.json().at("/nodes/0/version").asText()).isEqualTo("1.2.3");
            assertThat(program.json().at("/nodes/0/started").asText())
                    .isEqualTo("1970-01-02T00:00:01Z");
            assertThat(program.run("status", "--endpoints", node.address())).isZero();
            assertThat(program.out()).contains("3  1.2.3    1970-01-02T00:00:01Z\n");
        }
    }

    @ParameterizedTest
    @CsvSource({"'', true", "is stalled, false"})
    void canGrantIsWhatTheLeaderReports(String obstacle, String expected) throws IOException {
        try (ScriptedNode node =
                new ScriptedNode(
                        request ->
                                Optional.of(
                                        switch (request.kind()) {
                                            case HELLO -> new Response.Welcome(6, "n1");
                                            case DESCRIBE_PROGRESS ->
                                                    new Response.Progress(
                                                            obstacle, 0, List.of(), 9);
                                            default -> status("n1", "LEADER");
                                        }))) {
            assertThat(program.run("status", "--json", "--endpoints", node.address())).isZero();
            assertThat(program.json().get("canGrant")).hasToString(expected);
        }
    }

    @Test
    void statusOfALeaderIsASuccess() {
        try (ScriptedNode leader = ScriptedNode.withAnswer(status("n1", "LEADER"));
                ScriptedNode follower = ScriptedNode.withAnswer(status("n2", "FOLLOWER"))) {
            String endpoints = leader.address() + "," + follower.address();

            assertThat(program.run("status", "--endpoints", endpoints)).isZero();
            assertThat(program.out().lines().toList())
                    .hasSize(4)
                    .last()
                    .isEqualTo("leader: n1, term 2, 2 of 2 nodes answer");
        }
    }

    @Test
    void statusOfReplicasThatDifferIsAFailureOfItsOwn() {
        try (ScriptedNode leader = ScriptedNode.withAnswer(status("n1", "LEADER", "d1"));
                ScriptedNode follower = ScriptedNode.withAnswer(status("n2", "FOLLOWER", "d2"))) {
            String endpoints = leader.address() + "," + follower.address();
            assertThat(program.run("status", "--endpoints", endpoints)).isEqualTo(4);
            assertThat(program.out()).contains("replicas differ at index");
        }
    }

    @Test
    void statusOfANodeThatIsNoMemberIsAFailureOfItsOwn() throws IOException {
        try (ScriptedNode leader =
                new ScriptedNode(
                        request ->
                                Optional.of(
                                        request instanceof Request.Hello
                                                ? new Response.Welcome(6, "n1")
                                                : request instanceof Request.Members
                                                        ? new Response.Members(
                                                                "a:1", List.of("b:1"))
                                                        : status("n1", "LEADER")))) {
            assertThat(program.run("status", "--endpoints", leader.address())).isEqualTo(5);
            assertThat(program.out()).contains("NON-MEMBER", "1 is not a member");
        }
    }

    @Test
    void statusShowsTheClusterAsItIsNow() throws IOException {
        // The configuration has n1 alone; the cluster has moved to n2 and n3.
        MemberAddresses n3 = new MemberAddresses("n3", "127.0.0.1:3", TestPorts.unusedAddress());
        AtomicReference<Response> members = new AtomicReference<>(new Response.LockFree());
        try (ScriptedNode former = nodeThatNames("n1", "FOLLOWER", members);
                ScriptedNode leader = nodeThatNames("n2", "LEADER", members)) {
            members.set(
                    new Response.Membership(
                            7,
                            List.of(
                                    new Response.Member(
                                            new MemberAddresses(
                                                    "n2", "127.0.0.1:2", leader.address()),
                                            MemberState.VOTER),
                                    new Response.Member(n3, MemberState.AWAITED))));
            String nobody = TestPorts.unusedAddress();

            assertThat(program.run("status", "--endpoints", nobody + "," + former.address()))
                    .isEqualTo(5);
            String out = SocketErrors.normalize(program.out());
            assertThat(out.lines().skip(1).map(line -> line.replaceAll(" +", " ")))
                    .containsExactly(
                            "n1 " + former.address() + " NON-MEMBER 2 n2 9 d1 1 2 3 - -",
                            "n2 " + leader.address() + " LEADER 2 n2 9 d1 1 2 3 - -",
                            "n3 " + n3.client() + " AWAITED, UNREACHABLE: Connection refused",
                            "leader: n2, term 2, 2 of 3 nodes answer, 1 is not a member",
                            "n1 is running, but is not a member: stop it, unless it"
                                    + " belongs to another cluster");
            // A former member that does not answer is no error.
            String old = leader.address() + "," + nobody;
            assertThat(program.run("status", "--endpoints", old)).isZero();
            assertThat(program.run("check", "n2", "--endpoints", old)).isEqualTo(6);
        }
    }

    private static ScriptedNode nodeThatNames(
            String id, String role, AtomicReference<Response> members) {
        return new ScriptedNode(
                request ->
                        Optional.of(
                                request instanceof Request.Hello
                                        ? new Response.Welcome(6, id)
                                        : request instanceof Request.DescribeMembership
                                                ? members.get()
                                                : new NodeStatus(
                                                        id, role, 2, "n2", 9, "d1", 1, 2, 3)));
    }

    @Test
    void statusIsPrintedAsJson() {
        try (ScriptedNode leader = ScriptedNode.withAnswer(status("n1", "LEADER"))) {
            assertThat(program.run("status", "--json", "--endpoints", leader.address())).isZero();
            assertThat(program.out()).contains("\"leader\" : \"n1\"", "\"digest\" : \"d1\"");
        }
    }

    @Test
    void statusAsksAllMembersOfAConfiguration() throws IOException {
        try (ScriptedNode leader = ScriptedNode.withAnswer(status("n1", "LEADER"))) {
            Path file = folder.resolve("node.yaml");
            Files.writeString(
                    file,
                    "members: [{id: n1, raft: 'a:1', client: '%s'}]".formatted(leader.address()));

            assertThat(program.run("status", "--config", file.toString())).isZero();
        }
    }

    @Test
    void statusWithoutALeaderIsAFailure() throws IOException {
        int nobody = TestPorts.unused();
        try (ScriptedNode follower = ScriptedNode.withAnswer(status("n2", "FOLLOWER"))) {
            String endpoints = "127.0.0.1:" + nobody + "," + follower.address();

            assertThat(program.run("status", "--endpoints", endpoints)).isEqualTo(1);
            List<String> lines = program.out().lines().toList();
            assertThat(lines.get(1)).contains("UNREACHABLE: Connection refused");
            assertThat(lines).last().isEqualTo("no leader, 1 of 2 nodes answer");
        }
    }

    @Test
    @Tag("slow")
    void statusDoesNotWaitForANodeThatIsSilent() {
        try (ScriptedNode silent = new ScriptedNode(request -> Optional.empty())) {
            assertThat(program.run("status", "--endpoints", silent.address())).isEqualTo(1);
            assertThat(program.out()).contains("UNREACHABLE: no answer within 2000 ms");
        }
    }

    @Test
    void statusCanWaitForALeader() {
        AtomicInteger asked = new AtomicInteger();
        try (ScriptedNode node =
                new ScriptedNode(
                        request ->
                                Optional.of(
                                        request instanceof Request.Hello
                                                ? new Response.Welcome(6, "n1")
                                                : request instanceof Request.Status
                                                                && asked.incrementAndGet() < 3
                                                        ? status("n1", "CANDIDATE")
                                                        : status("n1", "LEADER")))) {
            assertThat(program.run("status", "--wait", "10s", "--endpoints", node.address()))
                    .isZero();
            assertThat(asked).hasValue(3);
        }
    }

    @Test
    void statusWaitsNoLongerThanItIsTold() throws IOException {
        String nobody = TestPorts.unusedAddress();

        assertThat(program.run("status", "--wait", "300ms", "--endpoints", nobody)).isEqualTo(1);
    }

    @Test
    void statusNamesATimeThatIsNone() {
        assertThat(program.run("status", "--wait", "5", "--endpoints", "a:1")).isEqualTo(2);
        assertThat(program.err()).contains("found \"5\", expected a duration");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"status", "check n1", "members list", "locks", "holder x", "run x -- true"})
    void aNodeOfAnOldReleaseIsNamedWithTheWayOut(String command) {
        Response refusal =
                new Response.Refused(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "this node speaks protocol versions 1 to 5, the client 6 to 6");
        try (ScriptedNode old = new ScriptedNode(request -> Optional.of(refusal))) {
            assertThat(
                            program.with("RAFT_LOCK_ENDPOINTS", old.address())
                                    .run(command.split(" ", -1)))
                    .isEqualTo(2);
            assertThat(program.err().strip())
                    .isEqualTo(
                            "raft-lock: %s runs a release older than 0.5.0: upgrade the cluster, or use the client and commands of its release",
                            old.address());
        }
    }

    @Test
    void statusReportsARefusal() {
        Response refusal = new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, "speaks 7 to 9");
        try (ScriptedNode newer = new ScriptedNode(request -> Optional.of(refusal))) {
            assertThat(program.run("status", "--endpoints", newer.address())).isEqualTo(1);
            assertThat(program.out()).contains("UNSUPPORTED_VERSION speaks 7 to 9");
        }
    }

    @Test
    void statusReportsAnAnswerThatMakesNoSense() {
        try (ScriptedNode odd = new ScriptedNode(StatusCommandTest::releaseEverything)) {
            assertThat(program.run("status", "--endpoints", odd.address())).isEqualTo(1);
            assertThat(program.out()).contains("unexpected response RELEASED");
        }
    }

    @Test
    void checkSaysWhetherTheNextNodeMayStop() throws IOException {
        try (ScriptedNode node = ScriptedNode.withAnswer(status("n1", "LEADER"))) {
            assertThat(program.run("check", "n1", "--endpoints", node.address())).isZero();
            assertThat(program.out()).contains("n1 has caught up, and one more node may stop");
            String both = node.address() + "," + TestPorts.unusedAddress();
            assertThat(program.run("check", "n1", "--endpoints", both)).isEqualTo(6);
            assertThat(program.err()).contains("the loss of one more node would cost the majority");
            assertThat(program.run("check", "n9", "--endpoints", node.address())).isEqualTo(2);
            assertThat(program.err()).contains("there is no node \"n9\": expected one of n1");
        }
    }

    @Test
    void checkWaitsNoLongerThanItIsTold() throws IOException {
        String nobody = TestPorts.unusedAddress();
        assertThat(program.run("check", "n1", "--wait", "500ms", "--endpoints", nobody)).isOne();
        assertThat(program.err()).contains("there is no leader");
    }

    private static Optional<Response> releaseEverything(Request request) {
        return Optional.of(new Response.Released());
    }

    @Test
    void statusKnowsAStranger() throws Exception {
        try (ServerSocket web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread answers = new Thread(() -> answerAsAWebServerDoes(web));
            answers.start();

            assertThat(program.run("status", "--endpoints", "127.0.0.1:" + web.getLocalPort()))
                    .isOne();
            assertThat(program.out()).contains("UNREACHABLE: does not speak the lock protocol");
            answers.join();
        }
    }

    private static void answerAsAWebServerDoes(ServerSocket web) {
        try (var connection = web.accept()) {
            connection.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes());
            connection.getOutputStream().flush();
            connection.getInputStream().readAllBytes();
        } catch (IOException closed) {
            // The command has closed the connection.
        }
    }

    private static NodeStatus status(String id, String role) {
        return status(id, role, "d1");
    }

    private static NodeStatus status(String id, String role, String digest) {
        return new NodeStatus(id, role, 2, "n1", 9, digest, 1, 2, 3);
    }
}
