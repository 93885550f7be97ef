package io.raftlock.harness.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs short-lived programs. Their input and output are files, so that neither a full pipe nor a
 * descendant that keeps one open blocks anything.
 */
public final class Programs {
    /** Of a small tool. */
    public static final Duration BOUND = Duration.ofSeconds(15);

    /** Flags of a JVM that starts fast and needs little memory. */
    public static final List<String> SMALL_JVM =
            List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final Duration PAUSE_BOUND = Duration.ofSeconds(1);
    private static final long PAUSE_POLL_NANOS = 1_000_000;

    private Programs() {}

    /**
     * How a program ended.
     *
     * @param exitCode 128 and the signal's number if a signal ended it
     * @param output on both outputs, together
     */
    public record Result(int exitCode, String output) {}

    /**
     * Runs a program that has to succeed.
     *
     * @return its output
     * @throws ProgramFailedException if it fails, is not there, or does not end in time
     */
    public static String check(List<String> command) {
        return check(command, "");
    }

    /**
     * Runs a program that has to succeed.
     *
     * @param input that it reads
     * @return its output
     * @throws ProgramFailedException if it fails, is not there, or does not end in time
     */
    public static String check(List<String> command, String input) {
        return check(BOUND, command, input);
    }

    /**
     * Runs a program that has to succeed.
     *
     * @param bound after which it is killed
     * @param input that it reads
     * @return its output
     * @throws ProgramFailedException if it fails, is not there, or does not end in time
     */
    public static String check(Duration bound, List<String> command, String input) {
        Result result = run(bound, command, input, Map.of());
        if (result.exitCode() != 0) {
            throw new ProgramFailedException(
                    command, "exit code " + result.exitCode(), result.output());
        }
        return result.output();
    }

    /**
     * Sends a signal to a process.
     *
     * @param name of the signal, such as STOP
     * @throws ProgramFailedException if it cannot be sent
     */
    public static void signal(long pid, String name) {
        check(kill(pid, name));
    }

    /**
     * Returns a command that sends a signal. It uses the shell, because a minimal system has no
     * kill program.
     */
    static List<String> kill(long pid, String name) {
        return List.of("sh", "-c", "kill -s %s %s".formatted(name, Long.toString(pid)));
    }

    /**
     * Stops a process until it gets the signal CONT. Waits a moment for it to stand still, since a
     * signal that is sent before that may take effect first.
     *
     * @throws ProgramFailedException if there is no such process
     */
    public static void pause(long pid) {
        signal(pid, "STOP");
        long start = System.nanoTime();
        while (!isStopped(pid) && System.nanoTime() - start < PAUSE_BOUND.toNanos()) {
            LockSupport.parkNanos(PAUSE_POLL_NANOS);
        }
    }

    private static boolean isStopped(long pid) {
        try {
            return ProcessStat.of(pid).isStopped();
        } catch (IOException unknown) {
            return true;
        }
    }

    /** Returns the command that runs a class of this program's class path in a JVM of its own. */
    public static List<String> java(
            List<String> jvmFlags, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(ofJdk("java")));
        command.addAll(verifierFlags());
        command.addAll(jvmFlags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(arguments);
        return command;
    }

    /** Returns the flags that turn bytecode verification off, if this JVM runs without it. */
    public static List<String> verifierFlags() {
        String off = "-XX:-BytecodeVerificationRemote";
        return ManagementFactory.getRuntimeMXBean().getInputArguments().contains(off)
                ? List.of("-XX:+UnlockDiagnosticVMOptions", off)
                : List.of();
    }

    /** Returns the path of a program of the JDK that runs this one, such as java. */
    public static String ofJdk(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /**
     * Runs a program that may fail.
     *
     * @throws ProgramFailedException if it is not there or does not end in time
     */
    public static Result attempt(List<String> command) {
        return run(BOUND, command, "", Map.of());
    }

    /**
     * Runs a program.
     *
     * @param bound after which it is killed
     * @param input that it reads
     * @param variables of its environment, besides those of this process
     * @return its exit code and output
     * @throws ProgramFailedException if it is not there or does not end in time
     */
    public static Result run(
            Duration bound, List<String> command, String input, Map<String, String> variables) {
        try {
            Path folder = Files.createTempDirectory("program");
            Path in = folder.resolve("in");
            Path out = folder.resolve("out");
            try {
                Files.writeString(in, input);
                int exitCode = run(bound, command, in, out, variables);
                return new Result(exitCode, text(out));
            } finally {
                Files.deleteIfExists(in);
                Files.deleteIfExists(out);
                Files.deleteIfExists(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int run(
            Duration bound, List<String> command, Path in, Path out, Map<String, String> variables)
            throws IOException {
        Process process = start(command, in, out, variables);
        try {
            if (process.waitFor(bound.toMillis(), TimeUnit.MILLISECONDS)) {
                return process.exitValue();
            }
            throw new ProgramFailedException(
                    command, "not over within " + bound.toMillis() + " ms", text(out));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProgramFailedException(command, "interrupted", e);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process start(
            List<String> command, Path in, Path out, Map<String, String> variables) {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectInput(in.toFile())
                        .redirectOutput(out.toFile());
        builder.environment().putAll(variables);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new ProgramFailedException(command, "cannot be started", e);
        }
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
