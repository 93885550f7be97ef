package io.raftlock.harness.host;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A server that runs in a process of its own and can be killed and started again any number of
 * times. Not for use by several threads at once, except {@link #kill}.
 */
public class ServerProcess implements AutoCloseable {
    private static final Duration KILL_BOUND = Duration.ofSeconds(10);

    private final String name;
    private final Path logFile;
    private final ProcessBuilder builder;
    private volatile @Nullable Process process;

    /**
     * Starts nothing yet.
     *
     * @param name for messages
     * @param logFile for its output, over all its starts; it runs in the folder of this file
     */
    public ServerProcess(String name, List<String> command, Path logFile) {
        this.name = name;
        this.logFile = logFile.toAbsolutePath();
        builder =
                new ProcessBuilder(command)
                        .directory(this.logFile.resolveSibling("").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(this.logFile.toFile()));
    }

    /** Returns the environment of its next start, which can be changed. */
    public final Map<String, String> environment() {
        return builder.environment();
    }

    /**
     * Starts the process, and does not wait until it serves.
     *
     * @throws ProgramFailedException if the program is not there
     */
    public final void start() {
        if (isRunning()) {
            throw new IllegalStateException(name + " runs already");
        }
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new ProgramFailedException(builder.command(), "cannot be started", e);
        }
    }

    public final boolean isRunning() {
        Process started = process;
        return started != null && started.isAlive();
    }

    /**
     * Returns the id of the process.
     *
     * @throws IllegalStateException if it does not run
     */
    public final long pid() {
        return running().pid();
    }

    /** Returns the id of the process that was started last, which may have ended at once. */
    public final long lastPid() {
        return started().pid();
    }

    /** As {@code kill -9}, whatever state it is in. Returns when it has ended. */
    public final void kill() {
        Process started = process;
        if (started != null) {
            started.destroyForcibly();
            awaitExit(KILL_BOUND);
        }
    }

    /** As {@code kill -TERM}, without waiting. */
    public final void terminate() {
        running().destroy();
    }

    /** As {@code kill -STOP}: the process stands still with all its connections open. */
    public final void pause() {
        Programs.pause(pid());
    }

    /** As {@code kill -CONT}: ends a pause. */
    public final void resume() {
        Programs.signal(pid(), "CONT");
    }

    /**
     * Waits for the process to end.
     *
     * @return its exit code; one that was ended by a signal has 128 and the signal's number
     * @throws IllegalStateException if it does not end in time, or was never started
     */
    public final int awaitExit(Duration bound) {
        if (!endsWithin(bound)) {
            throw new IllegalStateException(
                    "%s (pid %d) did not end within %d ms"
                            .formatted(name, pid(), bound.toMillis()));
        }
        return started().exitValue();
    }

    /** Waits for the process to end, and returns whether it has. */
    public final boolean endsWithin(Duration bound) {
        try {
            return started().waitFor(bound.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + name, e);
        }
    }

    /** Returns the file that the output goes to. */
    public final Path logFile() {
        return logFile;
    }

    /** Returns all that the process wrote, over all its starts. */
    public final String log() {
        return Unchecked.get(
                () ->
                        Files.exists(logFile)
                                ? new String(Files.readAllBytes(logFile), StandardCharsets.UTF_8)
                                : "");
    }

    /** Returns the end of the log. */
    public final String logTail(int lines) {
        List<String> all = log().lines().toList();
        return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    }

    /** Kills the process if it runs. */
    @Override
    public final void close() {
        kill();
    }

    private Process running() {
        Process running = started();
        if (!running.isAlive()) {
            throw new IllegalStateException(name + " does not run");
        }
        return running;
    }

    private Process started() {
        Process started = process;
        if (started == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return started;
    }
}
