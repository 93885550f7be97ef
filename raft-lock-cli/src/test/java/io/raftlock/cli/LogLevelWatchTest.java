package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;

import io.raftlock.server.LogLines;
import io.raftlock.tls.Reloaded;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class LogLevelWatchTest {
    private final LoggerContext loggers = new LoggerContext();
    private Path file;
    private Reloaded<?> watch;

    @BeforeEach
    void watch(@TempDir Path folder) {
        loggers.getLogger("io.raftlock").setLevel(Level.WARN);
        file = folder.resolve("node.yaml");
        watch = new LogLevelWatch(loggers).follow(file);
    }

    private Level levelAfter(String yaml) throws IOException {
        Files.writeString(file, yaml);
        watch.look();
        return loggers.getLogger("io.raftlock.server").getEffectiveLevel();
    }

    @Test
    void theLevelFollowsTheKeyAndIsLogbacksOwnWithoutIt() throws IOException {
        assertThat(levelAfter("log-level: error")).isEqualTo(Level.ERROR);
        assertThat(levelAfter("log-level: debug")).isEqualTo(Level.DEBUG);
        assertThat(loggers.getLogger("com.alipay").getLevel()).isEqualTo(Level.INFO);
        assertThat(levelAfter("node-id: n1")).isEqualTo(Level.WARN);
    }

    @Test
    void aWrongFileChangesNothingAndIsReportedOnce() throws IOException {
        levelAfter("log-level: info");
        try (LogLines log = new LogLines(Reloaded.class)) {
            assertThat(levelAfter("log-level: loud")).isEqualTo(Level.INFO);
            watch.look();
            watch.look();

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("node.yaml:1: log-level: found");
        }
    }
}
