package io.raftlock.cli;

import static io.raftlock.server.TestNodes.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.client.DetachedHold;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TokenStatus;
import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands {@code backup}, {@code restore} and {@code recover}. */
class BackupCommandsTest {
    private static final String SECRET = "a-secret-for-tests";

    @TempDir private Path folder;

    private CapturedProgram program = new CapturedProgram();
    private final List<Integer> ports = Stream.generate(TestPorts::unused).limit(4).toList();

    @Test
    void aNodeIsLostAndItsClusterRestoredAndThenRecovered() throws Exception {
        Path config = config("first", "n1");
        Path backup = folder.resolve("locks.backup");
        try (RaftLockServer node = start(config)) {
            assertThat(node).isNotNull();
            assertThat(run("backup", backup.toString(), "--config", config.toString()))
                    .as(program.err())
                    .isZero();
            assertThat(program.out())
                    .startsWith(backup + ": cluster locks at 2")
                    .contains(" 0 sessions, 0 locks, ");
            assertThat(run("backup", backup.toString(), "--config", config.toString()))
                    .isEqualTo(2);
            assertThat(program.err()).contains("replace it with --force");
            assertThat(run("backup", "--force", backup.toString(), "--config", config.toString()))
                    .isZero();
            assertThat(run("recover", "--yes", "--config", config.toString())).isEqualTo(2);
            assertThat(program.err()).contains("is in use by another process");
        }
        assertThat(folder).isDirectoryNotContaining("glob:**.part");

        assertThat(run("restore", backup.toString(), "--config", config.toString())).isEqualTo(2);
        assertThat(program.err())
                .contains("already contains a node's data: use \"raft-lock recover\"");

        Path second = config("second", "n1");
        assertThat(run("restore", backup.toString(), "--config", second.toString()))
                .as(program.err())
                .isZero();
        assertThat(program.out()).contains("Node n1 can start now", "sessions 10s after the start");
        requireLeads(second);

        assertThat(recover(second, "no")).isEqualTo(2);
        assertThat(program.err()).contains("nothing was changed");
        requireLeads(second);
        assertThat(recover(second, "locks")).isZero();
        assertThat(program.out())
                .contains("state       0 sessions, 0 locks held")
                .contains("the previous data is in " + folder.resolve("second/replaced-1"));
        requireLeads(second);
    }

    @Test
    void aBackupPassesThroughTheStandardStreamsAndRevivesNoToken() throws Exception {
        Path config = config("first", "n1");
        ByteArrayOutputStream piped = new ByteArrayOutputStream();
        DetachedHold detached;
        try (RaftLockServer node = start(config);
                RaftLockClient client = client()) {
            detached = client.lock("doc").acquire().detach(Duration.ofHours(8));
            assertThat(run("users", "add", "anyone", "--config", config.toString()))
                    .as(program.err())
                    .isZero();
            assertThat(run("users", "grant", "anyone", "acquire", "--config", config.toString()))
                    .as(program.err())
                    .isZero();
            PrintStream terminal = System.out;
            System.setOut(new PrintStream(piped, true, StandardCharsets.UTF_8));
            try {
                assertThat(run("backup", "-", "--config", config.toString())).isZero();
            } finally {
                System.setOut(terminal);
            }
            assertThat(program.out()).isEmpty();
            assertThat(program.err()).contains(piped.size() + " bytes");
        }
        byte[] backup = piped.toByteArray();

        assertThat(runWithInput(Arrays.copyOf(backup, backup.length - 1), "inspect", "-"))
                .isEqualTo(2);
        assertThat(program.err()).contains("the standard input is truncated");
        assertThat(runWithInput(new byte[0], "inspect", "-")).isEqualTo(2);
        assertThat(program.err()).contains("the standard input is empty");
        assertThat(runWithInput(backup, "inspect", "-", "--json")).isZero();
        JsonNode restores = program.json().get("restores");
        assertThat(restores.at("/reservations/0/name").asText()).isEqualTo("doc");
        assertThat(restores.at("/users/0").asText()).isEqualTo("anyone");

        Path second = config("second", "n1");
        assertThat(
                        runWithInput(
                                backup,
                                "restore",
                                "-",
                                "--grace=10s",
                                "--config",
                                second.toString()))
                .as(program.err())
                .isZero();
        assertThat(program.out())
                .containsSubsequence(
                        "0 locks become free",
                        "\"anyone\"",
                        "\"doc\" (taken for ",
                        "can start now");
        try (RaftLockServer node = start(second);
                RaftLockClient client = client()) {
            assertThat(client.validate("doc", detached.token())).isEqualTo(TokenStatus.STALE);
            assertThat(client.takeUp(detached).orElseThrow().token())
                    .isGreaterThan(detached.token());
        }
    }

    @Test
    void afterALongRedisKeyTheOperatorMustChooseTheGracePeriod() throws Exception {
        Path config = config("first", "n1");
        Files.writeString(
                config, "redis-address: 127.0.0.1:" + ports.get(2), StandardOpenOption.APPEND);
        String backup = folder.resolve("locks.backup").toString();
        try (RaftLockServer unused = start(config);
                Socket redis = new Socket(InetAddress.getLoopbackAddress(), ports.get(2))) {
            redis.setSoTimeout((int) Patience.LONG.toMillis());
            redis.getOutputStream()
                    .write("SET job me NX EX 3600\r\nDEL job\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(redis.getInputStream().readNBytes(9))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("+OK\r\n:1\r\n");
            assertThat(run("backup", backup, "--config", config.toString())).isZero();
        }
        String second = config("second", "n1").toString();

        assertThat(run("restore", backup, "--config", second)).isEqualTo(2);
        assertThat(program.err()).contains("give --grace 1h", "at least --grace 10m");
        assertThat(run("restore", backup, "--grace", "10m", "--config", second)).isZero();
    }

    @Test
    void aLongerGracePeriodCanBeChosenAndIsReported() throws Exception {
        Path config = config("first", "n1");
        String backup = folder.resolve("locks.backup").toString();
        try (RaftLockServer node = start(config);
                RaftLockClient client = client()) {
            client.lock("job").acquire().detach(Duration.ofHours(8));
            assertThat(run("backup", backup, "--config", config.toString())).isZero();
        }
        Path second = config("second", "n1");
        assertThat(run("restore", backup, "--grace", "9s", "--config", second.toString()))
                .isEqualTo(2);
        assertThat(program.err()).contains("--grace: found 9s, expected at least 10s");
        assertThat(run("restore", backup, "--config", second.toString())).isEqualTo(2);
        assertThat(program.err()).contains("give --grace 8h", "at least --grace 10s");

        assertThat(run("restore", backup, "--grace", "1h", "--config", second.toString())).isZero();
        assertThat(program.out())
                .contains("1h does not cover", "has granted up to 8", "sessions 1h after");
        try (RaftLockServer node = start(second)) {
            assertThat(run("status", "--wait", "30s", "--config", second.toString())).isZero();
            String report = "cannot grant locks: .* grace period is over in 3[56]\\d\\d s";
            assertThat(program.out()).containsPattern(report);
            assertThat(node.health().text()).containsPattern(report);
            assertThat(run("check", "n1", "--wait", "30s", "--config", second.toString())).isZero();
            assertThat(program.err()).containsPattern(report);
        }
    }

    @Test
    void forceReplacesNeitherALinkNorADirectory() throws Exception {
        Path config = config("data", "n1");
        Path link = Files.createSymbolicLink(folder.resolve("latest"), folder.resolve("missing"));
        for (Path target : List.of(link, folder)) {
            assertThat(run("backup", "--force", target.toString(), "--config", config.toString()))
                    .isEqualTo(2);
            assertThat(program.err()).contains("which a backup never replaces");
        }
        assertThat(link).isSymbolicLink();
    }

    private RaftLockClient client() {
        return RaftLockClient.builder()
                .endpoints("127.0.0.1:" + ports.get(1))
                .requestTimeout(Patience.LONG)
                .build();
    }

    private int recover(Path config, String typed) {
        return runWithInput(
                (typed + "\n").getBytes(StandardCharsets.UTF_8),
                "recover",
                "--config",
                config.toString());
    }

    private int runWithInput(byte[] input, String... args) {
        InputStream terminal = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            return run(args);
        } finally {
            System.setIn(terminal);
        }
    }

    private void requireLeads(Path config) throws Exception {
        try (RaftLockServer node = start(config)) {
            assertThat(node).isNotNull();
            assertThat(run("status", "--wait", "30s", "--config", config.toString()))
                    .as(program.out())
                    .isZero();
        }
    }

    @Test
    void restoreRefusesWhatItCannotUse() throws Exception {
        Path config = config("data", "n1");
        Path file = Files.writeString(folder.resolve("notes.txt"), "these are just some notes");
        assertThat(run("restore", file.toString(), "--config", config.toString())).isEqualTo(2);
        assertThat(program.err()).contains("notes.txt is not a raft-lock backup");
        assertThat(run("restore", folder + "/none", "--config", config.toString())).isEqualTo(2);
        assertThat(program.err()).contains("none does not exist");
        assertThat(run("restore", folder.toString(), "--config", config.toString())).isEqualTo(2);
        assertThat(program.err()).contains("is a directory, expected a file");
        assertThat(run("recover", "--config", config.toString())).isEqualTo(2);
        assertThat(program.err()).contains("has no data to recover");
        assertThat(run("recover", "--above", "-5", "--config", config.toString())).isEqualTo(2);
        assertThat(program.err()).contains("expected a token from 0 to");
    }

    @Test
    void aBackupWhoseNodeIsLostIsBegunAgain() throws Exception {
        Path config = config("data", "n1");
        Path backup = folder.resolve("locks.backup");
        byte[] content;
        try (RaftLockServer node = start(config)) {
            assertThat(node).isNotNull();
            assertThat(run("backup", backup.toString(), "--config", config.toString())).isZero();
            content = Files.readAllBytes(backup);
        }
        List<Request.ReadBackup> asked = new ArrayList<>();
        try (ScriptedNode leader =
                new ScriptedNode(
                        request -> {
                            if (request instanceof Request.Hello) {
                                return Optional.of(new Response.Welcome(6, "n1"));
                            }
                            Request.ReadBackup read = (Request.ReadBackup) request;
                            asked.add(read);
                            return Optional.of(
                                    asked.size() == 2 ? gone() : part(content, read.offset()));
                        })) {
            Files.writeString(
                    config,
                    Files.readString(config)
                            .replace("127.0.0.1:" + ports.get(1), leader.address()));
            assertThat(run("backup", "--force", backup.toString(), "--config", config.toString()))
                    .as(program.err())
                    .isZero();
        }
        assertThat(program.err()).contains("starting again");
        assertThat(backup).hasBinaryContent(content);
        assertThat(asked.get(0)).isEqualTo(new Request.ReadBackup(SECRET, 0, 0));
        assertThat(asked.get(1)).isEqualTo(new Request.ReadBackup(SECRET, 7, 50));
        assertThat(asked.get(2)).isEqualTo(new Request.ReadBackup(SECRET, 0, 0));
    }

    private static Response gone() {
        return new Response.Refused(ErrorCode.MALFORMED, "gone");
    }

    private static Response part(byte[] content, long offset) {
        int end = (int) Math.min(content.length, offset + 50);
        return new Response.BackupPart(
                7, content.length, new Bytes(Arrays.copyOfRange(content, (int) offset, end)));
    }

    private Path config(String data, String nodeId) throws IOException {
        return Files.writeString(
                folder.resolve(data + ".yaml"),
                """
                node-id: %s
                bootstrap: true
                cluster: locks
                data-dir: %s
                admin-secret: %s
                members:
                  - {id: n1, raft: "127.0.0.1:%d", client: "127.0.0.1:%d"}
                """
                        .formatted(
                                nodeId, folder.resolve(data), SECRET, ports.get(0), ports.get(1)));
    }

    private int run(String... args) {
        program = new CapturedProgram();
        return program.run(args);
    }
}
