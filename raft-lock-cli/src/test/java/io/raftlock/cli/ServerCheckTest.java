package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.tls.LocalNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

class ServerCheckTest {
    private final CapturedProgram program = new CapturedProgram();

    @TempDir private Path folder;

    private int check(String line) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("node.yaml"),
                        """
                %s
                node-id: n1
                data-dir: data
                members: [{id: n1, raft: '%s', client: '%s'}]
                """
                                .formatted(
                                        line,
                                        TestPorts.unusedAddress(),
                                        TestPorts.unusedAddress()));
        return program.run("server", "--check", "--config", file.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"'*abcdefgh'", "abcd*efgh", "!!str 12345678"})
    void aValidConfigurationPassesAndNothingIsCreated(String secret) throws IOException {
        assertThat(check("admin-secret: " + secret)).as(program.err()).isZero();
        assertThat(folder.toFile().list()).containsExactly("node.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*abcdefgh", "&first abcdefgh", "!first abcdefgh"})
    void aValueThatYamlShortensFails(String secret) throws IOException {
        assertThat(check("admin-secret: " + secret)).isEqualTo(2);
        assertThat(program.err())
                .contains("node.yaml:1: admin-secret", "quotes")
                .doesNotContain("abcdefgh");
    }

    @Test
    void aValueThatYamlRejectsGetsTheSameAdvice() throws IOException {
        assertThat(check("api-hosts: [*.example.org]")).isEqualTo(2);
        assertThat(program.err()).contains("put it in quotes");
    }

    @Test
    void aLinkToAMissingVolumeFails() throws IOException {
        Files.createSymbolicLink(folder.resolve("data"), folder.resolve("missing"));
        assertThat(check("")).isEqualTo(2);
        assertThat(program.err()).contains("mount or create it");
    }

    @Test
    void theCertificateMustNameTheNode() throws IOException {
        assertThat(
                        program.run(
                                "certs",
                                "--out",
                                folder.toString(),
                                "own=127.0.0.1",
                                "other=127.0.0.2"))
                .isZero();
        assertThat(check("tls: {certificate: own.pem, key: own.key, authority: ca.pem}")).isZero();
        assertThat(check("tls: {certificate: other.pem, key: other.key, authority: ca.pem}"))
                .isEqualTo(2);
        assertThat(program.err()).contains("not for 127.0.0.1");
        assertThat(System.getProperty("jdk.tls.server.disableExtensions"))
                .as("SNI stays on for an application that uses the node's classes")
                .isNull();
    }

    @Test
    void aWrongLogLevelFails() throws IOException {
        assertThat(check("log-level: loud")).isEqualTo(2);
        assertThat(program.err()).contains("log-level");
    }

    @Test
    void theDataOfAnotherNodeFails() throws Exception {
        DataDirectory.open(folder.resolve("data"), "raft-lock", "n2").close();
        assertThat(check("")).isEqualTo(2);
        assertThat(program.err()).contains("belongs to node \"n2\"");
    }

    @Test
    @Tag("slow")
    void theCheckAndTheStatusWarnOfAnExpiringCertificateAndSucceed() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required")) {
            String config = "--config=" + nodes.config(0);
            assertThat(program.run("server", "--check", config)).as(program::err).isZero();
            assertThat(program.run("status", config, "--wait=60s")).as(program::err).isZero();
            assertThat(program.err()).doesNotContain("expires");

            nodes.renewUntil(Instant.now().plusSeconds(3_600));

            assertThat(program.run("server", "--check", config)).isZero();
            assertThat(program.err()).contains("the node's certificate expires at", "renew it");
            Await.until(
                    "the status warns",
                    Patience.LONG,
                    () ->
                            program.run("status", config) == 0
                                    && program.err()
                                            .contains("tls: n1: the node's certificate expires"));
        }
    }
}
