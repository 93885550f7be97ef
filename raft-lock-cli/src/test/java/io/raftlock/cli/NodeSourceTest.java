package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class NodeSourceTest {
    @TempDir private Path folder;

    private final Map<String, String> environment = new HashMap<>();

    private List<Integer> ports() {
        environment.put("RAFT_LOCK_CONFIG_DIR", folder.toString());
        return NodeSource.find(environment).endpoints().stream()
                .map(node -> node.address().port())
                .toList();
    }

    @Test
    void variablesGoBeforeFiles() throws IOException {
        Path node =
                Files.writeString(
                        folder.resolve("node.yaml"),
                        "members: [{id: n1, raft: '127.0.0.1:9', client: '127.0.0.1:1'}]");
        assertThat(ports()).containsExactly(1);
        Files.writeString(
                folder.resolve("endpoints"), "# staging\n127.0.0.1:2\n127.0.0.1:3 # new\n");
        assertThat(ports()).containsExactly(2, 3);
        environment.put("RAFT_LOCK_CONFIG", node.toString());
        assertThat(ports()).containsExactly(1);
        environment.put("RAFT_LOCK_ENDPOINTS", "127.0.0.1:4, 127.0.0.1:5");
        assertThat(ports()).containsExactly(4, 5);
    }

    @Test
    void anOptionGoesBeforeVariables() {
        try (ScriptedNode node = ScriptedNode.withAnswer(new Response.LockFree())) {
            assertThat(
                            new CapturedProgram()
                                    .with("RAFT_LOCK_ENDPOINTS", "no address")
                                    .run("holder", "x", "--endpoints", node.address()))
                    .isZero();
        }
    }

    @Test
    void whatIsMissingOrWrongIsNamed() {
        assertThatThrownBy(this::ports)
                .hasMessageContainingAll(
                        "--endpoints", "RAFT_LOCK_ENDPOINTS", folder + "/endpoints");
        environment.put("RAFT_LOCK_ENDPOINTS", "no-port");
        assertThatThrownBy(this::ports).hasMessageStartingWith("RAFT_LOCK_ENDPOINTS: ");
    }
}
