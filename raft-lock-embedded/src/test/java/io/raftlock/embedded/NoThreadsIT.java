package io.raftlock.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.UnixSystem;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** An application that has reached its limit on processes. */
class NoThreadsIT {
    /** The limit does not apply to root, so root runs as another user who may use its files. */
    private static final List<String> AS_USER =
            new UnixSystem().getUid() == 0
                    ? List.of(
                            "setpriv",
                            "--reuid=65534",
                            "--inh-caps=+dac_override",
                            "--ambient-caps=+dac_override")
                    : List.of();

    @TempDir Path folder;

    private final Queue<String> output = new ConcurrentLinkedQueue<>();

    /** Runs a node until a line arrives. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            try (EmbeddedNode node =
                    EmbeddedNode.builder()
                            .nodeId("n1")
                            .dataDirectory(Path.of(arguments[0]))
                            .member("n1", arguments[1], arguments[2])
                            .option("bootstrap", "true")
                            .option("limits.low-disk-mib", "0")
                            .option("snapshot.interval", "1s")
                            .option("snapshot.margin", "20")
                            .start()) {
                Await.until("it serves", ThreeNodes.LONG, node::isServing);
                System.out.println("serves");
                int _ = System.in.read();
            }
            System.out.println("closed");
        }
    }

    @Test
    void aSnapshotAndAShutdownWaitForTheirThreads() throws IOException {
        assumeTrue(
                Programs.attempt(asUser("prlimit", "--nproc")).exitCode() == 0,
                "needs prlimit and setpriv (of util-linux) to limit threads");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        LoopbackPorts ports = new LoopbackPorts();
        String address = "127.0.0.1:" + ports.next();
        try (LineProcess application = start("127.0.0.1:" + ports.next(), address);
                RaftLockClient client = RaftLockClient.builder().endpoints(address).build()) {
            application.listen(output::add, failure -> output.add(failure.toString()));
            Await.until("it serves", ThreeNodes.LONG, () -> hasPrinted("serves"));
            client.lock("a").acquire().close();
            String pid = "--pid=" + application.pid();
            String usual =
                    Programs.check(asUser("prlimit", pid, "--nproc", "-oSOFT", "--noheadings"));

            Programs.check(asUser("prlimit", pid, "--nproc=1:"));
            for (int entry = 0; entry < 20; entry++) {
                client.lock("a").acquire().close();
            }
            Await.until("a thread is refused", ThreeNodes.LONG, () -> wasRefused("raft-snapshot"));
            assertThat(hasSnapshot()).isFalse();
            Programs.check(asUser("prlimit", pid, "--nproc=" + usual.strip() + ":"));

            Await.until("a snapshot is taken", ThreeNodes.LONG, this::hasSnapshot);
            assertThat(client.lock("b").tryAcquire(ThreeNodes.LONG)).isPresent();

            Programs.check(asUser("prlimit", pid, "--nproc=1:"));
            application.writeLine("close");
            Await.until("a thread is refused", ThreeNodes.LONG, () -> wasRefused("raft-lock-stop"));
            Programs.check(asUser("prlimit", pid, "--nproc=" + usual.strip() + ":"));
            Await.until("the node is closed", ThreeNodes.LONG, () -> hasPrinted("closed"));
        }
    }

    private LineProcess start(String raftAddress, String clientAddress) throws IOException {
        return new LineProcess(
                asUser(
                        Programs.ofJdk("java"),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName(),
                        folder.resolve("data").toString(),
                        raftAddress,
                        clientAddress));
    }

    private static List<String> asUser(String... command) {
        return Stream.concat(AS_USER.stream(), Stream.of(command)).toList();
    }

    private boolean hasPrinted(String line) {
        return output.contains(line);
    }

    /** The JVM names each thread that it fails to start. */
    private boolean wasRefused(String thread) {
        return output.stream().anyMatch(line -> line.contains("Thread \"" + thread));
    }

    private boolean hasSnapshot() {
        String[] files = folder.resolve("data/snapshot").toFile().list();
        return Stream.of(Objects.requireNonNull(files)).anyMatch(f -> f.startsWith("snapshot_"));
    }
}
