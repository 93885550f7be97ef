package io.raftlock.server.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

class WarmUpTest {
    /** A fresh JVM that only warms up. */
    static final class Program {
        static void main() throws InterruptedException {
            WarmUp.start();
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().endsWith("warm-up")) {
                    thread.join();
                }
            }
        }
    }

    /** A leader that stops divides a Duration while it no longer grants locks. */
    @Test
    void theSlowInitializerOfBigDecimalRunsBeforeALeaderNeedsIt(@TempDir Path folder)
            throws Exception {
        Path log = folder.resolve("log");
        Process jvm =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xlog:class+init",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Program.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            assertThat(jvm.waitFor(Patience.LONG)).isTrue();
        } finally {
            jvm.destroyForcibly();
        }

        assertThat(Files.readAllLines(log).stream().filter(line -> line.contains("BigDecimal")))
                .anyMatch(line -> line.contains("Initializing 'java/math/BigDecimal'"));
    }
}
