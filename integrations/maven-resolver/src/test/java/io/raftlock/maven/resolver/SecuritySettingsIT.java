package io.raftlock.maven.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.TlsCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** A build whose cluster has TLS and users. */
class SecuritySettingsIT {
    private final Properties properties = new Properties();
    private final SecuritySettings settings = new SecuritySettings(properties);

    private void set(String name, Object value) {
        properties.setProperty("raft-lock." + name, value.toString());
    }

    private boolean work(TlsCluster cluster) throws Exception {
        try (RaftLockClient client = settings.builder().endpoints(cluster.endpoints()).build()) {
            return client.lock("maven/a").call(() -> true);
        }
    }

    @Test
    void aBuildShowsACertificateOrASecret(@TempDir Path folder) throws Exception {
        try (TlsCluster cluster = new TlsCluster(folder)) {
            cluster.start();
            String secret = cluster.command("users", "add", "builds", "--admin");
            set("tls.authority", cluster.file("ca.pem"));
            set("tls.certificate", cluster.file("client.pem"));
            set("tls.key", cluster.file("client.key"));
            assertThatThrownBy(() -> work(cluster))
                    .hasMessageContaining("the certificate belongs to \"client\"");

            set("credentials.user", "builds");
            set(
                    "credentials.secret-file",
                    Files.writeString(folder.resolve("secret"), secret + "\n"));
            assertThat(work(cluster)).isTrue();

            set("cluster", "another");
            try (RaftLockClient client =
                    settings.builder().endpoints(cluster.endpoints()).build()) {
                assertThatThrownBy(() -> client.describe("maven/a"))
                        .hasMessageContaining("not to the expected \"another\"");
            }
        }
    }

    @Test
    void whatIsMissingIsNamed() {
        set("credentials.user", "builds");
        assertThatThrownBy(settings::builder)
                .hasMessageContaining("credentials.secret-file is required");

        set("credentials.secret-file", "no.secret");
        assertThatThrownBy(settings::builder).hasMessageContaining("no.secret cannot be read");
    }
}
