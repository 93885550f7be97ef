package io.raftlock.bench.load;

import io.raftlock.bench.load.Meter.Measurement;
import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.Programs;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * A program that puts load on a system. It says when it is ready, is told in a line what to
 * measure, and answers with a line. Owned by one thread.
 */
public final class LoadProcess implements AutoCloseable {
    /** The line that says that it can be told something. */
    public static final String READY = "ready";

    /** Begins the line that has the {@link MeasurementText}. */
    public static final String MEASURED = "measured ";

    /** Begins the line that says why there is no measurement. */
    public static final String FAILURE = "failure ";

    private final String name;
    private final LineProcess process;

    private LoadProcess(String name, LineProcess process) {
        this.name = name;
        this.process = process;
    }

    /**
     * Starts it.
     *
     * @param name for messages
     * @param jars whose classes take the place of this program's
     */
    public static LoadProcess start(
            String name,
            List<String> jvmOptions,
            Class<?> program,
            List<String> arguments,
            List<Path> jars)
            throws IOException {
        List<String> command =
                new ArrayList<>(Programs.java(jvmOptions, program.getName(), arguments));
        int classPath = command.indexOf("-cp") + 1;
        jars.forEach(
                jar -> command.set(classPath, jar + File.pathSeparator + command.get(classPath)));
        return new LoadProcess(name, new LineProcess(command));
    }

    /**
     * Returns when it is ready.
     *
     * @throws LoadFailure if it fails, or if it takes longer; it has ended then
     */
    public void awaitReady(Duration longest) {
        await(READY, longest);
    }

    public long pid() {
        return process.pid();
    }

    /** Tells it what to measure. */
    public void tell(String line) throws IOException {
        process.writeLine(line);
    }

    /**
     * Returns what it has measured.
     *
     * @throws LoadFailure if it fails, or if it takes longer; it has ended then
     */
    public Measurement awaitMeasurement(Duration longest) {
        return MeasurementText.parse(await(MEASURED, longest));
    }

    /**
     * Returns the rest of its next line that begins like that.
     *
     * @throws LoadFailure if it fails, or if it takes longer; it has ended then
     */
    public String await(String beginning, Duration longest) {
        long deadline = System.nanoTime() + longest.toNanos();
        try {
            while (System.nanoTime() - deadline < 0) {
                Optional<String> next =
                        process.readLine(Duration.ofNanos(deadline - System.nanoTime()));
                if (next.isEmpty()) {
                    throw new LoadFailure(
                            "%s ended before it was %s, see its output"
                                    .formatted(name, beginning.strip()));
                }
                String line = next.get();
                if (line.startsWith(beginning)) {
                    return line.substring(beginning.length());
                }
                if (line.startsWith(FAILURE)) {
                    throw new LoadFailure(name + ": " + line.substring(FAILURE.length()));
                }
            }
        } catch (TimeoutException silent) {
            // Reported below, like a process that prints only other lines.
        }
        close();
        throw new LoadFailure(
                "%s was not %s within %d s"
                        .formatted(name, beginning.strip(), longest.toSeconds()));
    }

    /** Kills the process, and with it all threads of its clients. */
    @Override
    public void close() {
        process.close();
    }
}
