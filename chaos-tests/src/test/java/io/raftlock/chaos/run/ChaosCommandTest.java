package io.raftlock.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import picocli.CommandLine.Command;

import java.util.concurrent.Callable;

/** A failure of the harness must not look like a violation. */
class ChaosCommandTest {
    @Command(name = "failing")
    private static final class Failing implements Callable<Integer> {
        private final Error error;

        Failing(Error error) {
            this.error = error;
        }

        @Override
        public Integer call() {
            throw error;
        }
    }

    @Test
    void runningOutOfMemoryIsAFailureOfTheHarness() {
        assertThat(ChaosCommand.execute(new Failing(new OutOfMemoryError()))).isEqualTo(4);
    }

    @Test
    void anyOtherErrorIsAFailureOfTheHarness() {
        assertThat(ChaosCommand.execute(new Failing(new AssertionError("expected")))).isEqualTo(4);
    }
}
