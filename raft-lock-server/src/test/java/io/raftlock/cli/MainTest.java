package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

class MainTest {
    @TempDir private Path folder;

    private final CapturedProgram program = new CapturedProgram();

    @Test
    void helpListsTheCommands() {
        assertThat(program.run("--help")).isZero();
        assertThat(program.out()).contains("server", "status");
    }

    @Test
    void theVersionIsPrinted() {
        assertThat(program.run("--version")).isZero();
        assertThat(program.out()).startsWith("raft-lock ");
    }

    @Test
    void withoutACommandTheUsageIsShown() {
        assertThat(program.run()).isEqualTo(2);
        assertThat(program.err()).contains("Missing required subcommand", "Usage: raft-lock");
    }

    @Test
    void anUnknownCommandIsNamed() {
        assertThat(program.run("serve")).isEqualTo(2);
        assertThat(program.err()).contains("serve");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --config a.yaml status     | put --config after the command: raft-lock status --config ...
                    --ca=ca.pem users list     | put --ca after the command: raft-lock users list --ca ...
                    members --ca ca.pem list   | put --ca after the command: raft-lock members list --ca ...
                    version                    | "version" is not a command: use raft-lock --version
                    help                       | "help" is not a command: use raft-lock --help
                    --zzz status               | Unknown option: '--zzz'
                    """)
    void aMisplacedArgumentIsExplainedWithoutTheWholeHelp(String arguments, String message) {
        assertThat(program.run(arguments.split(" ", -1))).isEqualTo(2);
        assertThat(program.err().lines()).hasSize(2).first().isEqualTo("raft-lock: " + message);
    }

    @Test
    void theServerNeedsAConfiguration() {
        assertThat(program.run("server")).isEqualTo(2);
        assertThat(program.err()).contains("--config: missing");
    }

    @Test
    void theServerNamesAnUnknownOption() {
        assertThat(program.run("server", "--config", "a.yaml", "--port", "1")).isEqualTo(2);
        assertThat(program.err()).contains("--port");
    }

    @Test
    void aWrongConfigurationIsOneLine() throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.writeString(file, "node-id: n1\nport: 5\n");

        assertThat(program.run("server", "--config", file.toString())).isEqualTo(2);
        assertThat(program.err().lines())
                .singleElement()
                .asString()
                .startsWith("raft-lock: " + file + ":2: port: unknown key");
    }

    @Test
    void aPortInUseIsOneLineAndNothingIsWritten() throws IOException {
        int free = TestPorts.unused();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path file = config("data", free, taken.getLocalPort());

            assertThat(program.run("server", "--config", file.toString())).isEqualTo(2);
            assertThat(program.err().lines())
                    .singleElement()
                    .asString()
                    .startsWith(
                            "raft-lock: "
                                    + file
                                    + ": client-address: cannot listen on 127.0.0.1:"
                                    + taken.getLocalPort())
                    .endsWith("stop the process that uses the port, or set another address");
            assertOnlyFileIs(file);
        }
    }

    @Test
    void anAddressThatIsNotAssignedIsNotTakenForAPortInUse() throws IOException {
        Path file = config("data", TestPorts.unused(), TestPorts.unused());
        // An address that is reserved for documentation.
        Files.writeString(file, Files.readString(file).replace("127.0.0.1", "203.0.113.77"));

        assertThat(program.run("server", "--config", file.toString())).isEqualTo(2);
        assertThat(program.err())
                .contains("raft-address: cannot listen on", "does not have that address")
                .doesNotContain("stop the process");
        NodeConfig config = ConfigLoader.of(file).node();
        assertThatThrownBy(() -> RaftLockServer.start(config, (message, cause) -> {}))
                .hasMessageContaining("does not have that address")
                .hasMessageNotContaining("stop the process");
        assertOnlyFileIs(file);
    }

    @Test
    void aFileInPlaceOfTheDataDirectoryIsOneLine() throws IOException {
        Path file = config("node.yaml", TestPorts.unused(), TestPorts.unused());

        assertThat(program.run("server", "--config", file.toString())).isEqualTo(2);
        assertThat(program.err().lines())
                .singleElement()
                .asString()
                .isEqualTo(
                        "raft-lock: %s: data-dir: %s is a file, expected a directory", file, file);
        assertOnlyFileIs(file);
    }

    @Test
    void aFileAboveTheDataDirectoryIsOneLine() throws IOException {
        Path file = config("node.yaml/data", TestPorts.unused(), TestPorts.unused());

        assertThat(program.run("server", "--config", file.toString())).isEqualTo(2);
        assertThat(program.err())
                .contains(": data-dir: " + file + " is a file, expected a directory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a secret that an old node cannot take"})
    void holderTellsWhoHoldsALock(String adminSecret) {
        program.with("RAFT_LOCK_ADMIN_SECRET", adminSecret);
        Response held =
                new Response.LockHeld(
                        4096,
                        new SessionId(0x7f000),
                        new ClientMetadata("billing\n\u001b[2J", "host1", 4711),
                        "nightly job",
                        2);
        try (ScriptedNode leader = ScriptedNode.withAnswer(held)) {
            assertThat(program.run("holder", "--endpoints", leader.address(), "orders/42"))
                    .isZero();
            assertThat(program.out().lines())
                    .containsExactly(
                            "lock      \"orders/42\"",
                            "client    \"billing\\u{a}\\u{1b}[2J\"",
                            "host      \"host1\"",
                            "pid       4711",
                            "metadata  \"nightly job\"",
                            "session   7f000",
                            "token     4096",
                            "waiters   2");
        }
    }

    @Test
    void aLockThatNobodyHoldsIsFree() {
        try (ScriptedNode leader = ScriptedNode.withAnswer(new Response.LockFree())) {
            assertThat(program.run("holder", "orders/42", "--endpoints", leader.address()))
                    .isZero();
            assertThat(program.out().lines()).containsExactly("\"orders/42\" is free");
        }
    }

    @Test
    @Tag("slow")
    void holderSaysThatNobodyAnswers() throws IOException {
        String nobody = TestPorts.unusedAddress();
        assertThat(program.run("holder", "orders/42", "--endpoints", nobody)).isEqualTo(1);
        assertThat(program.err().lines())
                .singleElement()
                .asString()
                .startsWith("raft-lock: ")
                .contains(nobody);
    }

    @Test
    void holderNamesWhatIsWrongWithItsArguments() {
        assertThat(program.run("holder", "--endpoints", "a:1")).isEqualTo(2);
        assertThat(program.err()).contains("Missing required parameter: 'LOCK'");
        assertThat(program.run("holder", "", "--endpoints", "a:1")).isEqualTo(2);
        assertThat(program.err()).contains("raft-lock: invalid lock name");
    }

    private Path config(String dataDir, int raftPort, int clientPort) throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.writeString(
                file,
                """
                node-id: n1
                data-dir: %s
                members:
                  - {id: n1, raft: "127.0.0.1:%d", client: "127.0.0.1:%d"}
                """
                        .formatted(dataDir, raftPort, clientPort));
        return file;
    }

    private void assertOnlyFileIs(Path file) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).containsExactly(file);
        }
    }
}
