package io.raftlock.cli.run;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A small process that ends a job by its deadlines, also when this process is paused or dead. It
 * has a session of its own, so what a terminal or a shell sends to this process does not reach it.
 * It reads one order a line, and takes the end of its input for the death of this process. For use
 * by one thread.
 */
final class Watchdog implements AutoCloseable {
    private static final long EXIT_LIMIT_SECONDS = 2;

    private final Process process;
    private final BufferedReader reports;

    private Watchdog(Process process) {
        this.process = process;
        reports = process.inputReader(StandardCharsets.US_ASCII);
    }

    static Watchdog start() throws IOException {
        // The script is in the environment to keep it out of the list of processes.
        ProcessBuilder builder = Job.inNewSession("eval \"$SCRIPT\"", "lease-watchdog", List.of());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        try (InputStream script = Watchdog.class.getResourceAsStream("watchdog.bash")) {
            byte[] text = Objects.requireNonNull(script).readAllBytes();
            builder.environment().put("SCRIPT", new String(text, StandardCharsets.US_ASCII));
        }
        Watchdog watchdog =
                new Watchdog(builder.redirectError(ProcessBuilder.Redirect.DISCARD).start());
        if (!"ready".equals(watchdog.reports.readLine())) {
            watchdog.close();
            throw new IOException("the watchdog did not start");
        }
        return watchdog;
    }

    /** Returns the pipe on which a job waits for {@link #guard}. It ends with the watchdog. */
    Path gate() {
        return Path.of("/proc/" + process.pid() + "/fd/4");
    }

    /** Lets the job begin. This is the first order. */
    void guard(Job job, Deadlines first) {
        send(job.id() + " " + first.termCentis() + " " + first.killCentis());
    }

    /** Once a deadline has passed, later ones are ignored. */
    void move(Deadlines next) {
        send("deadlines " + next.termCentis() + " " + next.killCentis());
    }

    void signal(String name) {
        send("signal " + name);
    }

    /** Sends SIGTERM, unless a deadline or this method has done so. */
    void terminate() {
        send("terminate");
    }

    /** Whether a deadline has passed. True before the job gets a signal for it. */
    boolean hasExpired() throws IOException {
        return reports.ready();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    private void send(String order) {
        try {
            process.getOutputStream().write((order + "\n").getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException ended) {
            // The supervisor learns that from isAlive.
        }
    }

    /** Kills whole process groups, which no fork escapes, and ends. */
    void killJob() throws InterruptedException {
        send("kill");
        process.waitFor(EXIT_LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
