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
 * A command and all that it starts: a session of the operating system. That is its process group,
 * and the groups that programs such as {@code timeout} make for their children.
 */
final class Job {
    /** Waits for the watchdog's word, so the command never runs unguarded, and ends without it. */
    private static final String GATE = "read -r _ <\"$1\" && shift && exec -- \"$@\"";

    private final long id;
    private final Runnable killCommand;
    private final CompletableFuture<Integer> exitCode;

    /**
     * @param id of the command's process, and so of the session
     */
    Job(long id, Runnable killCommand, CompletableFuture<Integer> exitCode) {
        this.id = id;
        this.killCommand = killCommand;
        this.exitCode = exitCode;
    }

    /**
     * Starts it with the input and output of this process.
     *
     * @param gate a pipe from which it reads a line before it runs the command
     */
    static Job prepare(Path gate, List<String> command, Map<String, String> variables)
            throws IOException {
        List<String> arguments =
                Stream.concat(Stream.of(gate.toString()), command.stream()).toList();
        StringBuilder exports = new StringBuilder();
        variables.forEach((name, value) -> exports.append(export(name, value)));
        Process process = inNewSession(exports + GATE, "raft-lock", arguments).inheritIO().start();
        return new Job(
                process.pid(),
                process::destroyForcibly,
                process.onExit().thenApply(Process::exitValue));
    }

    /** Spells out the UTF-8 bytes, because the JVM would encode a variable for its locale. */
    private static String export(String name, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return "export %s=$'%s'; "
                .formatted(name, HexFormat.of().withPrefix("\\x").formatHex(bytes));
    }

    /** Returns a shell that reads no start-up files, and whose id is that of its session. */
    static ProcessBuilder inNewSession(String script, String name, List<String> arguments) {
        List<String> line =
                new ArrayList<>(List.of("setsid", "bash", "--norc", "-p", "-c", script, name));
        line.addAll(arguments);
        return new ProcessBuilder(line);
    }

    long id() {
        return id;
    }

    boolean hasCommandEnded() {
        return exitCode.isDone();
    }

    /** Returns that of the command; 128 and the number of the signal if one has ended it. */
    int exitCode() {
        return exitCode.join();
    }

    boolean hasEnded() throws IOException {
        return hasCommandEnded() && processes().isEmpty();
    }

    /** Whether a process has moved out of reach of the signals for this service, as snaps do. */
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

    /** Sends SIGKILL to each process. One that is forked meanwhile takes another call. */
    void kill() throws IOException {
        killCommand.run();
        processes().forEach(ProcessHandle::destroyForcibly);
    }

    private List<ProcessHandle> processes() throws IOException {
        List<ProcessHandle> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : all) {
                long pid = Long.parseLong(process.toFile().getName());
                if (ProcessStat.of(pid).filter(this::isLivingMember).isPresent()) {
                    ProcessHandle.of(pid).ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private boolean isLivingMember(ProcessStat process) {
        return process.session() == id && process.isAlive();
    }
}
