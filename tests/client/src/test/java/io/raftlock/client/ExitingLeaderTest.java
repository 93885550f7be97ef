package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A program that exits in {@code onRevoked} and closes its candidate in a shutdown hook. */
class ExitingLeaderTest {
    private static final int EXIT_CODE = 42;

    @Test
    @Tag("slow")
    void theHookDoesNotWaitForTheListenerForever() throws Exception {
        Process program =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Program.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            assertThat(program.waitFor(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(program.exitValue()).isEqualTo(EXIT_CODE);
        } finally {
            program.destroyForcibly();
        }
    }

    static final class Program extends ThreadedClient implements LeaderListener {
        private final CountDownLatch elected = new CountDownLatch(1);

        public static void main(String[] args) throws Exception {
            Program program = new Program();
            program.buildClient();
            Candidate candidate = program.client.election("k").campaign(program);
            Runtime.getRuntime().addShutdownHook(new Thread(candidate::close));
            program.elected.await();
            candidate.resign();
        }

        @Override
        public void onElected(FencingToken token) {
            elected.countDown();
        }

        @Override
        public void onRevoked() {
            System.exit(EXIT_CODE);
        }
    }
}
