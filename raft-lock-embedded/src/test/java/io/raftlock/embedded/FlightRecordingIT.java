package io.raftlock.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Programs;

import jdk.jfr.consumer.RecordingStream;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The JVM samples threads with SIGUSR2. If the engine installed its own handler for that signal, a
 * recording would stall the application and contain no samples.
 */
class FlightRecordingIT {
    private static final int SAMPLES = 10;

    /** Acquires locks until it has been sampled. A process of its own, since it may freeze. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            AtomicInteger samples = new AtomicInteger();
            try (EmbeddedNode node = EmbeddedNode.builder().temporary().start();
                    RaftLockClient client =
                            RaftLockClient.builder().endpoints(node.endpoints()).build();
                    RecordingStream recording = new RecordingStream()) {
                recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(10));
                recording.onEvent("jdk.ExecutionSample", sample -> samples.incrementAndGet());
                recording.startAsync();
                while (samples.get() < SAMPLES) {
                    try (LockGrant grant = client.lock("a").acquire()) {
                        assertThat(grant.isHeld()).isTrue();
                    }
                }
            }
            System.out.println("sampled");
        }
    }

    @Test
    void anApplicationWithAnEmbeddedNodeCanBeRecorded() {
        List<String> command =
                List.of(
                        Programs.ofJdk("java"),
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName());
        Programs.Result result = Programs.run(ThreeNodes.LONG, command, "", Map.of());
        assertThat(result.output().lines()).contains("sampled");
        assertThat(result.exitCode()).isZero();
    }
}
