package io.raftlock.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;

import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.LogLevel;
import io.raftlock.thread.Daemons;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Applies changes to {@code log-level} in the configuration file while the node runs. Polls on its
 * own thread.
 */
final class LogLevelWatch {
    private static final long INTERVAL_SECONDS = 2;

    /**
     * How much of the file is compared to detect a change. Any valid configuration file is smaller.
     */
    private static final int MAX_COMPARED_BYTES = 2 << 20;

    private final @Nullable Path file;
    private final Logger log;
    private final Logger nodeLogger;
    private final Logger engineLogger;

    // The levels from Logback's own configuration, which apply when log-level is not set.
    private final @Nullable Level defaultNodeLevel;
    private final @Nullable Level defaultEngineLevel;

    private Optional<LogLevel> currentLevel = Optional.empty();
    private String lastProblem = "";
    private byte @Nullable [] lastContent;

    LogLevelWatch(@Nullable Path file, LoggerContext loggers) {
        this.file = file;
        log = loggers.getLogger(LogLevelWatch.class);
        nodeLogger = loggers.getLogger("io.raftlock");
        engineLogger = loggers.getLogger("com.alipay");
        defaultNodeLevel = nodeLogger.getLevel();
        defaultEngineLevel = engineLogger.getLevel();
    }

    /** Applies the initial level, and watches the file for changes until the process exits. */
    static void start(@Nullable Path file, Optional<LogLevel> initialLevel) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers)) {
            return;
        }
        LogLevelWatch watch = new LogLevelWatch(file, loggers);
        watch.apply(initialLevel);
        // Poll only a regular file. The configuration may come from a pipe, which can be read only
        // once.
        if (file != null && Files.isRegularFile(file)) {
            Executors.newSingleThreadScheduledExecutor(Daemons.factory("log-level"))
                    .scheduleWithFixedDelay(
                            watch::refresh, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Reloads the level. An invalid file changes nothing, and is reported once. */
    void refresh() {
        if (isUnchanged()) {
            return;
        }
        try {
            apply(ConfigLoader.of(file).logLevel());
            lastProblem = "";
        } catch (ConfigException invalid) {
            String problem = String.valueOf(invalid.getMessage());
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                log.warn(
                        "the log level is unchanged, and the node would fail to restart with this"
                                + " configuration: {}",
                        problem);
            }
        }
    }

    /**
     * Reads the file, and returns whether it has the same bytes as on the previous call. This check
     * avoids running the parser on every poll, which would keep the JIT compiler busy compiling the
     * parser for many minutes.
     */
    private boolean isUnchanged() {
        byte[] previousContent = lastContent;
        try (InputStream in =
                file == null ? InputStream.nullInputStream() : Files.newInputStream(file)) {
            lastContent = in.readNBytes(MAX_COMPARED_BYTES);
        } catch (IOException unreadable) {
            // The configuration loader reports the error.
            lastContent = null;
        }
        return lastContent != null && Arrays.equals(previousContent, lastContent);
    }

    private void apply(Optional<LogLevel> newLevel) {
        if (newLevel.equals(currentLevel)) {
            return;
        }
        currentLevel = newLevel;
        nodeLogger.setLevel(
                newLevel.map(level -> Level.valueOf(level.name())).orElse(defaultNodeLevel));
        engineLogger.setLevel(newLevel.map(LogLevelWatch::engineLevel).orElse(defaultEngineLevel));
        log.info("the log level is {}", newLevel.map(LogLevel::toString).orElse("the default"));
    }

    /**
     * Returns the level for the Raft engine, which is verbose: it logs every step at INFO and every
     * message at DEBUG.
     */
    private static Level engineLevel(LogLevel level) {
        return switch (level) {
            case ERROR -> Level.ERROR;
            case WARN, INFO -> Level.WARN;
            case DEBUG -> Level.INFO;
        };
    }
}
