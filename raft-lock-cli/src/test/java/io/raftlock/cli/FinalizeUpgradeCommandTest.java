package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.format.Formats;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

class FinalizeUpgradeCommandTest {
    enum Other {
        UP,
        DOWN,
        NO_MEMBER
    }

    @ParameterizedTest
    @CsvSource({
        "0, UP, 0, the upgrade is final",
        "0, DOWN, 0, the upgrade is final",
        "1, UP, 2, the leader runs an older release than n2",
        "1, DOWN, 2, n2 does not answer",
        "1, NO_MEMBER, 0, the log has format " + (Formats.NEWEST - 1)
    })
    void anOldLeaderCannotFinalize(
            int formatsBehind, Other other, int exitCode, String message, @TempDir Path folder)
            throws IOException {
        int leaderFormat = Formats.NEWEST - formatsBehind;
        try (ScriptedNode leader =
                        new ScriptedNode(
                                request ->
                                        Optional.of(respond(request, "n1", leaderFormat, other)));
                ScriptedNode follower =
                        new ScriptedNode(
                                request ->
                                        Optional.of(
                                                request instanceof Request.FinalizeUpgrade
                                                        ? new Response.NotLeader(leader.address())
                                                        : respond(
                                                                request,
                                                                "n2",
                                                                Formats.NEWEST,
                                                                other)))) {
            Path config =
                    Files.writeString(
                            folder.resolve("node.yaml"),
                            """
                            admin-secret: secret-of-the-test
                            members:
                              - {id: n1, raft: "127.0.0.1:7101", client: "%s"}
                              - {id: n2, raft: "127.0.0.1:7102", client: "%s"}
                            """
                                    .formatted(
                                            leader.address(),
                                            other == Other.DOWN
                                                    ? "127.0.0.1:" + TestPorts.unused()
                                                    : follower.address()));
            CapturedProgram program = new CapturedProgram();

            int code =
                    program.run(
                            "finalize-upgrade", "--timeout", "30s", "--config", config.toString());

            assertThat(program.out() + program.err()).contains(message);
            assertThat(code).isEqualTo(exitCode);
        }
    }

    private static Response respond(Request request, String id, int newestFormat, Other other) {
        return switch (request.kind()) {
            case HELLO -> new Response.Welcome(6, id);
            case STATUS ->
                    new Response.NodeStatus(
                            id, id.equals("n1") ? "LEADER" : "FOLLOWER", 2, "n1", 9, "d1", 1, 2, 3);
            case MEMBERS ->
                    new Response.Members(
                            id.equals("n1") ? "127.0.0.1:7101" : "127.0.0.1:7102",
                            other == Other.NO_MEMBER
                                    ? List.of("127.0.0.1:7101")
                                    : List.of("127.0.0.1:7101", "127.0.0.1:7102"));
            case DESCRIBE_NODE -> new Response.NodeInfo("", 1, 7, newestFormat, true);
            default -> new Response.Done();
        };
    }
}
