package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A command and the processes that it starts, tracked as a POSIX session. This covers the command's
 * process group, and the groups that programs such as {@code timeout} create for their children.
 */
final class Job {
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
