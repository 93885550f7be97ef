package io.raftlock.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Checks only lower bounds on the delays, which a busy machine cannot break. */
class CloudProfileTest {
    private static final String SCRIPT = SourceTree.file("scripts/cloud-profile").toString();
    private static final Duration BOUND = Duration.ofMinutes(2);

    @Test
    @Tag("slow")
    void delaysSyncsAndRoundTrips(@TempDir Path folder) {
        List<String> command =
                List.of(
                        SCRIPT,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        "target/test-classes",
                        Probe.class.getName(),
                        folder.resolve("file").toString());

        Programs.Result result =
                Programs.run(
                        BOUND,
                        command,
                        "",
                        Map.of("SYNC_MICROS", "400000", "ROUND_TRIP_MICROS", "400000"));

        assumeFalse(
                result.output().contains("cannot create a network namespace")
                        || result.output().contains("needs gcc"),
                result.output());
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(
                        result.output()
                                .lines()
                                .filter(line -> line.matches("\\d+"))
                                .map(Long::parseLong))
                .hasSize(2)
                .allMatch(millis -> millis >= 400);
    }

    @Test
    void rejectsADelayThatIsNotANumber() {
        Programs.Result result =
                Programs.run(BOUND, List.of(SCRIPT, "true"), "", Map.of("SYNC_MICROS", "2ms"));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("found a delay of \"2ms\", expected microseconds");
    }

    /** Prints how many milliseconds a sync and a TCP handshake take. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) throws IOException {
            try (FileOutputStream file = new FileOutputStream(arguments[0]);
                    ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    Socket client = new Socket()) {
                long start = System.nanoTime();
                file.getFD().sync();
                long synced = System.nanoTime();
                client.connect(server.getLocalSocketAddress());
                long connected = System.nanoTime();
                System.out.println(Duration.ofNanos(synced - start).toMillis());
                System.out.println(Duration.ofNanos(connected - synced).toMillis());
            }
        }
    }
}
