package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    void anArgumentFileIsReadAsTextWithoutItsByteOrderMark() throws IOException {
        Path inner = Files.writeString(folder.resolve("inner"), "\uFEFF--help");
        Path outer = folder.resolve("outer");
        Files.writeString(outer, "\uFEFFholder # who?\r\n'@%s' '@%s'".formatted(inner, outer));

        assertThat(program.run("@" + outer)).isZero();
        assertThat(program.out()).contains("Shows who holds a lock");
    }

    @ParameterizedTest
    @CsvSource({"@@daily, '@daily'", "@no-such-file, '@no-such-file'", "@, @"})
    void anArgumentThatNamesNoFileIsKept(String typed, String meant) {
        assertThat(program.run("holder", "x", typed)).isEqualTo(2);
        assertThat(program.err()).contains("'" + meant + "'");
    }

    @Test
    void anEndlessArgumentFileIsRefused() {
        assertThat(program.run("holder", "@/dev/zero")).isEqualTo(2);
        assertThat(program.err()).startsWith("raft-lock: /dev/zero").contains("larger than 1 MiB");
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "locks --endpoints 127.0.0.1:1 --user app --secret-file %s",
                "locks --endpoints 127.0.0.1:1 --ca %s",
                "server --check --config %s",
                "certs --out %1$s.out n1=a --ca-cert %1$s --ca-key %1$s"
            })
    void aHugeFileInTheWrongOptionIsRefusedInOneLine(String command) throws IOException {
        Path huge = folder.resolve("huge");
        try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }

        assertThat(program.run(command.formatted(huge).split(" "))).isEqualTo(2);
        assertThat(program.err().lines())
                .singleElement()
                .asString()
                .contains(huge.toString(), "is larger than");
    }

    @Test
    void anAddressThatIsNotAssignedIsNotTakenForAPortInUse() throws IOException {
        Path file = config("data", TestPorts.unused(), TestPorts.unused());
        // An address that is reserved for documentation.
        Files.writeString(
                file,
                Files.readString(file).replace("127.0.0.1", "203.0.113.77") + "insecure: true\n");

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
    @ValueSource(strings = {"", "a secret"})
    void holderTellsWhoHoldsALock(String adminSecret) {
        program.with("RAFT_LOCK_ADMIN_SECRET", adminSecret);
        ClientMetadata client = new ClientMetadata("billing\n\u001b[2J", "host1", 4711);
        LockParty holder =
                new LockParty(4096, new SessionId(0x7f000), client, "nightly job", 1, 1_000, 9_000);
        LockParty waiter =
                new LockParty(
                        0,
                        new SessionId(0x80000),
                        new ClientMetadata("next", "host2", 12),
                        "",
                        2,
                        2_000,
                        0);
        Response held =
                new Response.LockDetails(
                        LockMode.Kind.SEMAPHORE, 2, 3_500, List.of(holder), 1, List.of(waiter), 2);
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
                            "waiters   2",
                            "held for  2.5 s",
                            "ends in   5.5 s",
                            "",
                            "STATE  CLIENT                   HOST      PID  PERMITS  METADATA",
                            "holds  \"billing\\u{a}\\u{1b}[2J\"  \"host1\"  4711        1  \"nightly job\"",
                            "waits  \"next\"                   \"host2\"    12      all  \"\"");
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
    void holderNamesWhatIsWrongWithItsArguments() {
        assertThat(program.run("holder", "--endpoints", "a:1")).isEqualTo(2);
        assertThat(program.err()).contains("Missing required parameter: 'LOCK'");
        assertThat(program.run("holder", "", "--endpoints", "a:1")).isEqualTo(2);
        assertThat(program.err()).contains("a lock name must have at least one character");
    }

    private Path config(String dataDir, int raftPort, int clientPort) throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.writeString(
                file,
                """
                node-id: n1
                bootstrap: true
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
