package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

class RollingRestartTest {
    private volatile long startedMillis = 1_000;
    private final ScriptedNode node = new ScriptedNode(this::answer);
    private final NodeCalls calls = PlainCalls.open();

    private Optional<Response> answer(Request request) {
        return Optional.of(
                switch (request.kind()) {
                    case HELLO -> new Response.Welcome(6, "n1");
                    case DESCRIBE_NODE ->
                            new Response.NodeInfo("1.2.3", startedMillis, 7, 7, false);
                    default -> new Response.NodeStatus("n1", "LEADER", 2, "n1", 9, "d1", 0, 0, 0);
                });
    }

    private RestartWatch watch() {
        Endpoint endpoint = new Endpoint(HostPort.parse(node.address()));
        return new RestartWatch(
                calls, new StatusProbe(calls).ask(List.of(endpoint)).answers().get(0));
    }

    @AfterEach
    void close() {
        calls.close();
        node.close();
    }

    @Test
    void anotherStartTimeIsARestartAndABrokenConnectionIsNot() {
        RestartWatch watch = watch();
        node.dropConnections();
        assertThat(List.of(watch.hasRestarted(), watch.hasRestarted())).containsOnly(false);
        startedMillis = 999;
        assertThat(watch.hasRestarted()).isTrue();
    }

    @Test
    void aNodeThatHasOnlyStoppedHasNotRestarted() {
        RestartWatch watch = watch();
        node.close();
        assertThat(List.of(watch.hasRestarted(), watch.hasRestarted())).containsOnly(false);
    }

    @Test
    void checkFailsWithoutARestart() {
        CapturedProgram program = new CapturedProgram();
        assertThat(program.run("check", "n1", "--restart", "--endpoints", node.address()))
                .isEqualTo(6);
        assertThat(program.err()).contains("n1 has not restarted");
    }

    @Test
    @Tag("slow")
    void aCommandThatRestartsNothingFailsTheScript(@TempDir Path root) throws IOException {
        Installation installed = Installation.in(root, node.address());
        Files.copy(SourceTree.file("scripts/rolling-restart"), root.resolve("bin/rolling-restart"));
        Files.writeString(
                root.resolve("node.yaml"),
                "members: [{id: n1, raft: '127.0.0.1:1', client: '%s'}]".formatted(node.address()));

        assertThat(installed.run("! bash bin/rolling-restart --config node.yaml --wait 1s true"))
                .contains("n1 has not restarted within 1s");
    }
}
