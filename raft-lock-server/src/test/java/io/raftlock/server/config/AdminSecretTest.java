package io.raftlock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A node uses the secret that its operator wrote, and none that everybody knows. */
class AdminSecretTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*hunter2hunter2",
                "&first hunter2hunter2",
                "!first hunter2hunter2",
                "hunter2hunter2 #and-more",
                "#hunter2hunter2"
            })
    void aSecretThatYamlWouldShortenNeedsQuotes(String secret) throws IOException {
        Path file = fileWith(secret);
        assertThatThrownBy(() -> ConfigLoader.load(file))
                .hasMessageContaining(":3: admin-secret: YAML would shorten")
                .hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> ConfigLoader.loadAdminSecret(file))
                .hasMessageContaining("put it in quotes");

        assertThat(ConfigLoader.load(fileWith("'" + secret + "' #comment")).adminSecret())
                .contains(new AdminSecret(secret));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a#b*c&d!e", "a#b*c&d!e # comment", "!!str a#b*c&d!e", "${S} #comment"})
    void aSecretThatYamlReadsWholeNeedsNone(String text) throws IOException {
        assertThat(
                        new ConfigLoader(fileWith(text), Map.of("S", "a#b*c&d!e")::get)
                                .node()
                                .adminSecret())
                .contains(new AdminSecret("a#b*c&d!e"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RAFT_ADDRESS=0.0.0.0:7101",
                "CLIENT_ADDRESS=0.0.0.0:7401",
                "ADMIN_ADDRESS=0.0.0.0:7501",
                "API_ADDRESS=0.0.0.0:7601",
                "REDIS_ADDRESS=0.0.0.0:7701"
            })
    void theTrialSecretWorksOnlyOnLoopback(String variable) {
        Path trial = SourceTree.file("config/node1.yaml");
        String[] parts = variable.split("=", 2);
        Map<String, String> environment =
                Map.of("RAFT_LOCK_" + parts[0], parts[1], "RAFT_LOCK_INSECURE", "true");

        assertThatThrownBy(() -> new ConfigLoader(trial, environment::get).node())
                .hasMessageContaining("admin-secret: found the public secret");
        assertThat(new ConfigLoader(trial, name -> null).node().adminSecret()).isPresent();
    }

    private Path fileWith(String secret) throws IOException {
        return Files.writeString(
                folder.resolve("node.yaml"),
                """
                node-id: n1
                data-dir: data
                admin-secret: %s
                members: [{id: n1, raft: "127.0.0.1:7101", client: "127.0.0.1:7401"}]
                """
                        .formatted(secret));
    }
}
