package io.raftlock.harness.host;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A child process that reads and prints lines. Owned by one thread, but any thread may close it.
 * Read its output with either {@link #readLine} or {@link #listen}, not both.
 */
public final class LineProcess implements AutoCloseable {
    private final Process process;
    private final BufferedReader output;

    /** Starts a command that shares this process's error output. */
    public LineProcess(List<String> command) throws IOException {
        this(command, Map.of(), Redirect.INHERIT);
    }

    /** Starts a command with additional environment variables. */
    public LineProcess(List<String> command, Map<String, String> variables, Redirect errors)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors);
        builder.environment().putAll(variables);
        process = builder.start();
        output = process.inputReader(StandardCharsets.UTF_8);
    }

    public long pid() {
        return process.pid();
    }

    public void writeLine(String line) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
    }

    /**
     * Returns the next line, or empty at the end of the output.
     *
     * @throws TimeoutException if no line arrives in time; the process is then killed
     */
    public Optional<String> readLine(Duration bound) throws TimeoutException {
        FutureTask<Optional<String>> line =
                new FutureTask<>(() -> Optional.ofNullable(output.readLine()));
        Daemons.start("output-of-" + pid(), line);
        try {
            return line.get(bound.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            // The abandoned read would swallow the next line.
            close();
            throw e;
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot read from process " + pid(), e.getCause());
        } catch (InterruptedException e) {
            close();
            throw interrupted(e);
        }
    }

    /** Receives the lines of a process. */
    public interface Listener {
        void accept(String line) throws IOException;
    }

    /**
     * Starts and returns a thread that passes each line to the listener until the output ends.
     *
     * @param onFailure is called if reading ends early, which a kill or the listener can cause
     */
    public Thread listen(Listener listener, Consumer<IOException> onFailure) {
        return Daemons.start("output-of-" + pid(), () -> readAll(listener, onFailure));
    }

    private void readAll(Listener listener, Consumer<IOException> onFailure) {
        try (output) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                listener.accept(line);
            }
        } catch (IOException e) {
            onFailure.accept(e);
        }
    }

    /**
     * Waits for the process to exit.
     *
     * @throws IllegalStateException if it still runs after the bound
     */
    public void awaitExit(Duration bound) {
        try {
            if (!process.waitFor(bound.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(
                        "process %d did not exit within %d ms".formatted(pid(), bound.toMillis()));
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted while waiting for process " + pid(), cause);
    }

    /** Kills the process like {@code kill -9}, without waiting for it to exit. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
