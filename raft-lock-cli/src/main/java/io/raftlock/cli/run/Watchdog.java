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
 * A small process that enforces a job's {@link Deadlines}, even if this JVM is paused or dead. The
 * watchdog runs in its own POSIX session, so signals that a terminal or shell sends to this JVM do
 * not reach it. It reads one instruction per line, and treats end of input as the death of this
 * JVM. This class is not thread-safe.
 */
final class Watchdog implements AutoCloseable {
    private static final long EXIT_TIMEOUT_SECONDS = 2;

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

    /**
     * Returns the pipe on which a job waits for {@link #startJob}. The pipe closes when the
     * watchdog exits.
     */
    Path gate() {
        return Path.of("/proc/" + process.pid() + "/fd/4");
    }

    /** Sets the initial deadlines and lets the job start. This must be the first instruction. */
    void startJob(Job job, Deadlines initialDeadlines) {
        send(job.id() + " " + initialDeadlines.termCentis() + " " + initialDeadlines.killCentis());
    }

    /**
     * Updates the deadlines. Once a deadline has passed, the watchdog ignores any update that would
     * postpone SIGKILL.
     */
    void updateDeadlines(Deadlines newDeadlines) {
        send("deadlines " + newDeadlines.termCentis() + " " + newDeadlines.killCentis());
    }

    /** Sends the named signal, such as {@code HUP}, to the job. */
    void signal(String name) {
        send("signal " + name);
    }

    /** Sends SIGTERM to the job, unless a deadline or an earlier call has already triggered it. */
    void terminateJob() {
        send("terminate");
    }

    /** Whether a deadline has passed. Becomes true before the job receives the resulting signal. */
    boolean hasDeadlinePassed() throws IOException {
        return reports.ready();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    private void send(String instruction) {
        try {
            process.getOutputStream()
                    .write((instruction + "\n").getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException ended) {
            // The watchdog has exited, which the supervisor detects with isAlive().
        }
    }

    /**
     * Tells the watchdog to kill the job and exit. The watchdog kills whole process groups, so a
     * concurrent fork cannot escape.
     */
    void killJob() throws InterruptedException {
        send("kill");
        process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
