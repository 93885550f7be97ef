package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

class LineProcessTest {
    @Test
    void outputCanBeReadToItsEndAfterTheProcessHasExited() throws Exception {
        try (LineProcess process = new LineProcess(List.of("head", "-n", "1"))) {
            process.writeLine("hello");
            process.awaitExit(Programs.BOUND);
            assertThat(process.readLine(Programs.BOUND)).contains("hello");
            assertThat(process.readLine(Programs.BOUND)).isEmpty();
        }
    }

    @Test
    void aProcessThatDoesNotAnswerInTimeIsKilled() throws Exception {
        try (LineProcess process = new LineProcess(List.of("sleep", "60"))) {
            assertThatThrownBy(() -> process.readLine(Duration.ofMillis(50)))
                    .isInstanceOf(TimeoutException.class);
            process.awaitExit(Programs.BOUND);
        }
    }
}
