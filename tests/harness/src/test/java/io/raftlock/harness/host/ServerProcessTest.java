package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

class ServerProcessTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    @TempDir private Path folder;

    @Test
    void aServerIsKilledAndStartedAgainWithTheSameLog() {
        try (ServerProcess server = server("echo $GREETING; exec sleep 600")) {
            server.environment().put("GREETING", "first");
            server.start();
            Await.until("it greets", BOUND, () -> server.log().equals("first\n"));
            assertThatThrownBy(server::start).hasMessage("s1 runs already");
            server.kill();
            assertThat(server.isRunning()).isFalse();
            assertThatThrownBy(server::pid).hasMessage("s1 does not run");
            server.environment().put("GREETING", "second");
            server.start();
            Await.until("it greets", BOUND, () -> server.log().equals("first\nsecond\n"));
            assertThat(server.logTail(1)).isEqualTo("second");
        }
    }

    @Test
    void aPausedServerDoesNotTerminateUntilItIsResumed() {
        try (ServerProcess server = server("exec sleep 600")) {
            server.start();
            server.pause();
            server.terminate();
            assertThat(server.endsWithin(Duration.ofMillis(100))).isFalse();
            server.resume();
            assertThat(server.awaitExit(BOUND)).isEqualTo(128 + 15);
        }
    }

    private ServerProcess server(String script) {
        return new ServerProcess("s1", List.of("sh", "-c", script), folder.resolve("log"));
    }
}
