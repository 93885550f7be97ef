package io.raftlock.server.tls;

import static io.raftlock.server.HttpExamples.assumeInstalled;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.HttpExamples;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The HTTP examples with TLS, a host name, and a user that may acquire only one prefix. */
@Tag("slow")
class SecureExamplesTest {
    private static final String SECRET = "never-shown";
    private static final List<String> EXAMPLES = List.of("lock.sh", "lock.py", "lock.mjs");

    private static LocalNodes nodes;
    private static String address;

    private final Map<String, String> variables = new HashMap<>();

    @BeforeAll
    static void start() throws Exception {
        nodes =
                new LocalNodes(
                        1,
                        files ->
                                files.write(
                                        "node",
                                        files.authority()
                                                .node(
                                                        "node",
                                                        List.of("localhost", RawCaller.HOST),
                                                        TrialFiles.YESTERDAY,
                                                        TrialFiles.TOMORROW)),
                        "mode: required");
        nodes.addUser("ops");
        nodes.change(new UserChange.Add("billing", Login.hash(SECRET)));
        nodes.change(new UserChange.Grant("billing", new Right(Right.Action.ACQUIRE, "orders/")));
        Files.writeString(file("billing.secret"), SECRET + "\n");
        Files.writeString(file("wrong.secret"), SECRET + "\"\\\n");
        address = "localhost:" + nodes.port(0, Port.API);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    static List<String> examples() {
        return EXAMPLES;
    }

    private static Path file(String name) {
        return nodes.files().folder().resolve(name);
    }

    private void connectTo(String url) {
        variables.put("RAFT_LOCK_URL", url);
        variables.put("RAFT_LOCK_URLS", url);
    }

    @BeforeEach
    void signIn() {
        connectTo("https://" + address);
        variables.put("no_proxy", "localhost");
        variables.put("RAFT_LOCK_CA", file("ca.pem").toString());
        variables.put("RAFT_LOCK_USER", "billing");
        variables.put("RAFT_LOCK_SECRET_FILE", file("billing.secret").toString());
    }

    private Programs.Result run(String example, String lock) {
        assumeInstalled(example);
        String script = SourceTree.file("examples/http").resolve(example).toString();
        Programs.Result result = Programs.run(Patience.LONG, List.of(script, lock), "", variables);
        assertThat(result.output()).doesNotContain(SECRET, "Traceback");
        return result;
    }

    private void assertFails(String example, String lock, String reason) {
        Programs.Result result = run(example, lock);
        assertThat(result.output()).contains(reason).doesNotContain("step");
        assertThat(result.exitCode()).isOne();
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExampleWorksWithTheLeastRights(String example) {
        try (LogLines audit = new LogLines("io.raftlock.audit")) {
            Programs.Result result = run(example, "orders/\"42\"");
            assertThat(result.output()).contains("step 3 with token");
            assertThat(result.exitCode()).isZero();
            assertThat(audit.lines()).isEmpty();
        }
        assertFails(example, "stock/1", "\"billing\" may not acquire \"stock/1\"");
    }

    @ParameterizedTest
    @MethodSource("examples")
    void wrongCredentialsAreReported(String example) {
        variables.put("RAFT_LOCK_SECRET_FILE", file("wrong.secret").toString());
        assertFails(example, "orders/1", "authentication failed");
        variables.put("RAFT_LOCK_SECRET_FILE", SECRET);
        assertFails(example, "orders/1", "RAFT_LOCK_SECRET_FILE must name a readable file");
        variables.put("RAFT_LOCK_SECRET_FILE", "");
        assertFails(example, "orders/1", "set both RAFT_LOCK_USER and RAFT_LOCK_SECRET_FILE");
    }

    @ParameterizedTest
    @MethodSource("examples")
    void aSecretInAUrlIsNeverPrinted(String example) {
        variables.put("RAFT_LOCK_USER", "");
        variables.put("RAFT_LOCK_SECRET_FILE", "");
        connectTo("https://billing:%s{@%s".formatted(SECRET, address));
        assertFails(
                example,
                "orders/1",
                example.equals("lock.sh")
                        ? "authentication failed"
                        : "a URL must not contain credentials");
    }

    @Test
    void aNodeOfAnotherAuthorityIsNotTrusted(@TempDir Path folder) {
        EXAMPLES.forEach(HttpExamples::assumeInstalled);
        TrialAuthority other =
                TrialAuthority.create("other", TrialFiles.YESTERDAY, TrialFiles.TOMORROW);
        TrialFiles otherFiles = new TrialFiles(folder, other);
        otherFiles.write("ca", other.own());
        variables.put("RAFT_LOCK_CA", otherFiles.certificate("ca").toString());
        // Side by side, because an example keeps trying for up to a TTL.
        List<CompletableFuture<Void>> runs = new ArrayList<>();
        for (String example : EXAMPLES) {
            runs.add(
                    CompletableFuture.runAsync(
                            () -> assertFails(example, "orders/1", "certificate"),
                            task -> new Thread(task).start()));
        }
        CompletableFuture.allOf(runs.toArray(CompletableFuture<?>[]::new)).join();
    }
}
