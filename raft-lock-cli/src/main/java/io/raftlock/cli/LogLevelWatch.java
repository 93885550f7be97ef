package io.raftlock.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;

import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.LogLevel;
import io.raftlock.thread.TimerThread;
import io.raftlock.tls.Reloaded;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Applies changes to {@code log-level} in the configuration file while the node runs. Polls on its
 * own thread.
 */
final class LogLevelWatch {
    private static final long INTERVAL_SECONDS = 2;

    private final Logger log;
    private final Logger nodeLogger;
    private final Logger engineLogger;

    // The levels from Logback's own configuration, which apply when log-level is not set.
    private final @Nullable Level defaultNodeLevel;
    private final @Nullable Level defaultEngineLevel;

    private Optional<LogLevel> currentLevel = Optional.empty();

    LogLevelWatch(LoggerContext loggers) {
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
        LogLevelWatch watch = new LogLevelWatch(loggers);
        watch.apply(initialLevel);
        // Poll only a regular file. The configuration may come from a pipe, which can be read only
        // once.
        if (file != null && Files.isRegularFile(file)) {
            Reloaded<?> level = watch.follow(file);
            new TimerThread("log-level")
                    .scheduleWithFixedDelay(
                            level::look, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /**
     * Returns what applies the file's level whenever it is asked to look and the file has changed.
     */
    Reloaded<Optional<LogLevel>> follow(Path file) {
        return new Reloaded<>(
                List.of(file),
                () -> currentLevel,
                previous -> {
                    apply(ConfigLoader.of(file).logLevel());
                    return currentLevel;
                });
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
