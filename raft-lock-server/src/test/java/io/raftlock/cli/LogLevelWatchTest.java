package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class LogLevelWatchTest {
    private final LoggerContext loggers = new LoggerContext();
    private Path file;
    private LogLevelWatch watch;

    @BeforeEach
    void watch(@TempDir Path folder) {
        loggers.getLogger("io.raftlock").setLevel(Level.WARN);
        file = folder.resolve("node.yaml");
        watch = new LogLevelWatch(file, loggers);
    }

    private Level levelAfter(String yaml) throws IOException {
        Files.writeString(file, yaml);
        watch.refresh();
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
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        loggers.getLogger(LogLevelWatch.class).addAppender(lines);

        assertThat(levelAfter("log-level: loud")).isEqualTo(Level.INFO);
        watch.refresh();

        assertThat(lines.list).singleElement().asString().contains("node.yaml:1: log-level: found");
    }
}
