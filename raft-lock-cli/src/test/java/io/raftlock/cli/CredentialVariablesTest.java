package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.Credentials;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.TestNodes;
import io.raftlock.server.config.ConfigLoader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** How commands get at a node with TLS and users. */
class CredentialVariablesTest {
    @TempDir private static Path folder;
    private static String address;
    private static Path config;
    private static RaftLockServer node;
    private static String secret;

    private final CapturedProgram program =
            new CapturedProgram().with("RAFT_LOCK_ENDPOINTS", address);

    @BeforeAll
    static void start() throws Exception {
        address = TestPorts.unusedAddress();
        assertThat(
                        new CapturedProgram()
                                .run(
                                        "certs",
                                        "--out",
                                        folder.toString(),
                                        "n1=127.0.0.1",
                                        "--client",
                                        "shown"))
                .isZero();
        config =
                Files.writeString(
                        folder.resolve("node.yaml"),
                        """
                        node-id: n1
                        bootstrap: true
                        data-dir: data
                        admin-secret: only for tests
                        members: [{id: n1, raft: "%s", client: "%s"}]
                        tls: {certificate: n1.pem, key: n1.key, authority: ca.pem}
                        """
                                .formatted(TestPorts.unusedAddress(), address));
        node = TestNodes.start(config);
        administer("status --wait 60s");
        secret = administer("users add app --admin");
        administer("users grant app acquire app/");
        administer("users add shown --certificate");
        administer("users grant shown acquire shown/");
    }

    private static String administer(String command) {
        CapturedProgram operator = new CapturedProgram().with("RAFT_LOCK_CONFIG", config);
        assertThat(operator.run(command.split(" ", -1))).as(operator.err()).isZero();
        return operator.out().strip();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private CapturedProgram trusting() {
        return program.with("RAFT_LOCK_CA", folder.resolve("ca.pem"));
    }

    private static Path secretFile(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "app", ".secret"), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "status --wait 1h",
                "locks",
                "holder x",
                "members list",
                "check n1",
                "run x -q -E 0 -- true"
            })
    void aForgottenCaIsAMistakeAndNoOutage(String command) {
        assertThat(program.start(command.split(" ", -1)).join()).isEqualTo(2);
        assertThat(program.err().strip())
                .isEqualTo(
                        "raft-lock: %s requires TLS: specify the cluster's CA certificate with --ca FILE or RAFT_LOCK_CA",
                        address);
    }

    @ParameterizedTest
    @CsvSource({
        "1, status",
        "1, status --wait 1h",
        "1, locks",
        "1, holder x",
        "1, members list",
        "1, check n1 --wait 1h",
        "69, run x -- true"
    })
    void aCertificateForAnotherHostIsReportedAsSuch(int exitCode, String command) {
        trusting().with("RAFT_LOCK_ENDPOINTS", address.replace("127.0.0.1", "localhost"));
        String[] args = command.replaceFirst("( -- |$)", " --timeout=1m$1").split(" ", -1);

        assertThat(program.start(args).join()).isEqualTo(exitCode);
        assertThat(program.err().lines())
                .singleElement()
                .asString()
                .startsWith("raft-lock: a node's certificate is for another host")
                .contains("--server-name", "has a certificate for 127.0.0.1, not for localhost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "locks", "holder x", "run x -- true"})
    void aServerNameWithoutTlsIsRefused(String command) {
        program.with("RAFT_LOCK_SERVER_NAME", "lock.example");
        assertThat(program.run(command.split(" ", -1))).isEqualTo(2);
        assertThat(program.err()).contains("RAFT_LOCK_SERVER_NAME needs TLS", "--ca");
    }

    @ParameterizedTest
    @CsvSource({"locks, ''", "locks, a b", "run, ''", "run, a b"})
    void anInvalidServerNameIsRefused(String command, String name) {
        String[] args =
                command.equals("run")
                        ? new String[] {command, "--server-name", name, "x", "--", "true"}
                        : new String[] {command, "--server-name", name};
        assertThat(trusting().run(args)).isEqualTo(2);
        assertThat(program.err()).contains("server name");
    }

    @Test
    void aCertificateFromAnotherCaIsReportedAsSuch(@TempDir Path other) {
        assertThat(new CapturedProgram().run("certs", "--out=" + other, "n1=127.0.0.1")).isZero();
        program.with("RAFT_LOCK_SERVER_NAME", "127.0.0.1");
        assertThat(program.run("locks", "--ca=" + other.resolve("ca.pem"))).isEqualTo(1);
        assertThat(program.err())
                .startsWith("raft-lock: a node's certificate is not trusted")
                .contains("from an untrusted CA");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "members list", "check n1"})
    void aCommandThatNeedsNoRightAcceptsAUser(String command) throws IOException {
        String user = " --user=app --secret-file=" + secretFile(secret);
        trusting().run((command + user).split(" ", -1));
        assertThat(program.out() + program.err()).contains("n1").doesNotContain("--user");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\r\n"})
    void aLineEndIsNoPartOfASecret(String end) throws IOException {
        trusting().with("RAFT_LOCK_ADMIN_SECRET", "only for tests" + end);
        assertThat(program.run("users", "list")).as(program.err()).isZero();
        program.with("RAFT_LOCK_USER", "app")
                .with("RAFT_LOCK_SECRET_FILE", secretFile(secret + end));
        assertThat(program.run("run", "app/1", "--", "true")).as(program.err()).isZero();
        assertThat(new Credentials("app", secret + end).secret()).isEqualTo(secret);
    }

    @Test
    void aCertificateComesFromVariablesToo() {
        trusting()
                .with("RAFT_LOCK_CERT", folder.resolve("shown.pem"))
                .with("RAFT_LOCK_KEY", folder.resolve("shown.key"));
        assertThat(program.run("run", "shown/1", "--", "true")).as(program.err()).isZero();
    }

    @Test
    void optionsOverrideVariables() throws IOException {
        program.with("RAFT_LOCK_CA", "none")
                .with("RAFT_LOCK_USER", "nobody")
                .with("RAFT_LOCK_SECRET_FILE", secretFile(secret));
        String ca = "--ca=" + folder.resolve("ca.pem");
        assertThat(program.run("run", "app/1", ca, "--user=app", "--", "true"))
                .as(program.err())
                .isZero();
        String cert = "--cert=" + folder.resolve("shown.pem");
        String key = "--key=" + folder.resolve("shown.key");
        assertThat(program.run("run", "shown/1", ca, cert, key, "--", "true"))
                .as(program.err())
                .isZero();
    }

    @Test
    void aUserWithoutASecretIsExplained() {
        assertThat(trusting().with("RAFT_LOCK_USER", "app").run("locks")).isEqualTo(2);
        assertThat(program.err()).contains("pass --secret-file FILE or set RAFT_LOCK_SECRET_FILE");
    }

    @Test
    void aNodeDoesNotTakeTheVariablesForMisspeltKeys() {
        Set<String> names =
                Set.of(
                        "RAFT_LOCK_CA",
                        "RAFT_LOCK_CERT",
                        "RAFT_LOCK_KEY",
                        "RAFT_LOCK_SERVER_NAME",
                        "RAFT_LOCK_USER",
                        "RAFT_LOCK_SECRET_FILE",
                        "RAFT_LOCK_CACHE_DIR");
        assertThat(ConfigLoader.of(config).misspelt(names)).isEmpty();
    }
}
