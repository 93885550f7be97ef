package io.raftlock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

class ConfigOptionsTest {
    private static Map<String, String> options(String... more) {
        Map<String, String> options =
                new HashMap<>(
                        Map.of(
                                "node-id", "n1",
                                "data-dir", "/data/n1",
                                "members[0].id", "n1",
                                "members[0].raft", "127.0.0.1:7101",
                                "members[0].client", "127.0.0.1:7401"));
        for (int i = 0; i < more.length; i += 2) {
            options.put(more[i], more[i + 1]);
        }
        return options;
    }

    @Test
    void keysOfTheFileAreOptionsAndTheOthersHaveTheirDefaults() {
        NodeConfig config =
                ConfigOptions.read(options("session.min-ttl", "5s", "limits.connections", "7"));
        assertThat(config.nodeId()).isEqualTo("n1");
        assertThat(config.cluster()).isEqualTo("raft-lock");
        assertThat(config.dataDir()).isEqualTo(Path.of("/data/n1"));
        assertThat(config.clientAddress()).hasToString("127.0.0.1:7401");
        assertThat(config.get(ConfigKeys.MIN_TTL)).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.get(ConfigKeys.MAX_TTL)).isEqualTo(Duration.ofHours(1));
        assertThat(config.get(ConfigKeys.CONNECTIONS)).isEqualTo(7);
    }

    @Test
    void valuesAreTakenLiterally() {
        assertThat(ConfigOptions.read(options("admin-secret", "pa${HOME}$s")).adminSecret())
                .contains(new AdminSecret("pa${HOME}$s"));
    }

    @Test
    void aPlaceholderIsNoSecret() {
        assertThatThrownBy(() -> ConfigOptions.read(options("admin-secret", "${SECRET}")))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("admin-secret: found a ${...} placeholder");
    }

    @Test
    void anErrorNamesTheKey() {
        assertThatThrownBy(() -> ConfigOptions.read(options("members[1].id", "n2")))
                .isInstanceOf(ConfigException.class)
                .hasMessage("members[1].raft: missing, expected host:port");
        assertThatThrownBy(() -> ConfigOptions.read(options("sesion.min-ttl", "5s")))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(
                        "sesion.min-ttl: unknown key, expected one of admin-address, admin-secret,");
    }
}
