package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A command and the processes that it starts, tracked as a POSIX session. This covers the command's
 * process group, and the groups that programs such as {@code timeout} create for their children.
 */
final class Job {
    /**
     * A script that runs the command once the {@link Watchdog} has written a line to a pipe, the
     * <em>gate</em>. If the pipe closes first, the script exits, so the command never runs without
     * a watchdog.
     */
    private static final String GATE_SCRIPT = "read -r _ <\"$1\" && shift && exec -- \"$@\"";

    private final long id;
    private final Runnable commandKiller;
    private final CompletableFuture<Integer> exitCode;

    /**
     * Creates a handle for a forked job.
     *
     * @param id the command's process id, which is also the POSIX session id
     * @param commandKiller kills the command's own process, but not its children
     */
    Job(long id, Runnable commandKiller, CompletableFuture<Integer> exitCode) {
        this.id = id;
        this.commandKiller = commandKiller;
        this.exitCode = exitCode;
    }

    /**
     * Forks a job that inherits the standard streams of this process.
     *
     * @param gate a pipe from which the job reads a line before it runs the command
     */
    static Job prepare(Path gate, List<String> command, Map<String, String> variables)
            throws IOException {
        List<String> arguments =
                Stream.concat(Stream.of(gate.toString()), command.stream()).toList();
        StringBuilder exports = new StringBuilder();
        variables.forEach((name, value) -> exports.append(export(name, value)));
        Process process =
                inNewSession(exports + GATE_SCRIPT, "raft-lock", arguments).inheritIO().start();
        return new Job(
                process.pid(),
                process::destroyForcibly,
                process.onExit().thenApply(Process::exitValue));
    }

    /**
     * Returns an {@code export} statement with the value as escaped UTF-8 bytes, because the JVM
     * would encode an environment variable in the locale's charset.
     */
    private static String export(String name, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return "export %s=$'%s'; "
                .formatted(name, HexFormat.of().withPrefix("\\x").formatHex(bytes));
    }

    /** Returns a builder for a shell that leads a new POSIX session and reads no startup files. */
    static ProcessBuilder inNewSession(String script, String name, List<String> arguments) {
        List<String> commandLine =
                new ArrayList<>(List.of("setsid", "bash", "--norc", "-p", "-c", script, name));
        commandLine.addAll(arguments);
        return new ProcessBuilder(commandLine);
    }

    long id() {
        return id;
    }

    boolean hasCommandEnded() {
        return exitCode.isDone();
    }

    /** Returns the command's exit code, or 128 plus the signal number if a signal killed it. */
    int exitCode() {
        return exitCode.join();
    }

    /** Whether the command and all other processes of the job have exited. */
    boolean hasEnded() throws IOException {
        return hasCommandEnded() && processes().isEmpty();
    }

    /**
     * Whether one of the job's processes has moved to another cgroup, as Snap applications do.
     * Signals sent to this JVM's cgroup do not reach such a process.
     */
    boolean hasLeftControlGroup() throws IOException {
        return processes().stream().anyMatch(Job::isInOtherControlGroup);
    }

    private static boolean isInOtherControlGroup(ProcessHandle process) {
        try {
            Path groups = Path.of("/proc/" + process.pid() + "/cgroup");
            return Files.mismatch(groups, Path.of("/proc/self/cgroup")) >= 0;
        } catch (IOException ended) {
            return false;
        }
    }

    /**
     * Sends SIGKILL to each process. A process forked in the meantime survives until the next call.
     */
    void kill() throws IOException {
        commandKiller.run();
        processes().forEach(ProcessHandle::destroyForcibly);
    }

    private List<ProcessHandle> processes() throws IOException {
        List<ProcessHandle> processes = new ArrayList<>();
        try (DirectoryStream<Path> processDirectories =
                Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processDirectories) {
                long pid = Long.parseLong(process.toFile().getName());
                if (ProcessStat.of(pid).filter(this::isLiveJobProcess).isPresent()) {
                    ProcessHandle.of(pid).ifPresent(processes::add);
                }
            }
        }
        return processes;
    }

    private boolean isLiveJobProcess(ProcessStat process) {
        return process.session() == id && process.isAlive();
    }
}
