package io.raftlock.server.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.raft.Tuning;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class GroupSetupTest {
    private static final String REQUIRED_KEYS =
            """
            node-id: n1
            data-dir: data
            members:
              - {id: n1, raft: "127.0.0.1:7101", client: "127.0.0.1:7401"}
            """;

    @TempDir Path folder;

    @Test
    void theConfigurationAndTheEngineHaveTheSameDefaults() throws IOException {
        assertThat(tuning("")).isEqualTo(Tuning.DEFAULT);
    }

    @Test
    void theElectionTimeoutAlsoScalesTheJitter() throws IOException {
        Tuning tuning = tuning("election-timeout: 2s");

        assertThat(tuning.electionTimeoutMillis()).isEqualTo(2_000);
        assertThat(tuning.electionDelayMillis()).isEqualTo(1_000);
    }

    private Tuning tuning(String setting) throws IOException {
        Path file = Files.writeString(folder.resolve("node.yaml"), REQUIRED_KEYS + setting);
        return GroupSetup.settings(ConfigLoader.of(file).node(), null).tuning();
    }
}
