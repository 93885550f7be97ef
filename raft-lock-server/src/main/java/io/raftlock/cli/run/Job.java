package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A command and all that it starts: a session of the operating system. That is its process group,
 * and the groups that programs such as {@code timeout} make for their children.
 */
final class Job {
    /** Waits for the watchdog's word, so the command never runs unguarded, and ends without it. */
    private static final String GATE = "read -r _ <\"$1\" && shift && exec -- \"$@\"";

    // Fields of /proc/PID/stat, counted from behind the name.
    private static final int STATE = 0;
    private static final int SESSION = 3;
    private static final int THREADS = 17;

    private final Process command;

    private Job(Process command) {
        this.command = command;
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
        ProcessBuilder builder = inNewSession(GATE, "raft-lock", arguments).inheritIO();
        builder.environment().putAll(variables);
        return new Job(builder.start());
    }

    /** Returns a shell that reads no start-up files, and whose id is that of its session. */
    static ProcessBuilder inNewSession(String script, String name, List<String> arguments) {
        List<String> line =
                new ArrayList<>(List.of("setsid", "bash", "--norc", "-p", "-c", script, name));
        line.addAll(arguments);
        return new ProcessBuilder(line);
    }

    long id() {
        return command.pid();
    }

    boolean hasCommandEnded() {
        return !command.isAlive();
    }

    /** Returns that of the command; 128 and the number of the signal if one has ended it. */
    int exitCode() throws InterruptedException {
        return command.waitFor();
    }

    boolean hasEnded() throws IOException {
        return hasCommandEnded() && processes().isEmpty();
    }

    /** Sends SIGKILL to each process. One that is forked meanwhile takes another call. */
    void kill() throws IOException {
        command.destroyForcibly();
        processes().forEach(ProcessHandle::destroyForcibly);
    }

    private List<ProcessHandle> processes() throws IOException {
        List<ProcessHandle> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : all) {
                if (isLivingMember(process)) {
                    ProcessHandle.of(Long.parseLong(process.toFile().getName()))
                            .ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private boolean isLivingMember(Path process) {
        try {
            String stat = Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
            return fields.length > THREADS
                    && Long.parseLong(fields[SESSION]) == id()
                    && (!fields[STATE].equals("Z") || Long.parseLong(fields[THREADS]) > 1);
        } catch (IOException ended) {
            return false;
        }
    }
}
