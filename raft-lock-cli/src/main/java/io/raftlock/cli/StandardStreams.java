package io.raftlock.cli;

import io.raftlock.server.raft.storage.Disks;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Helpers for passing binary data through the standard input and output. */
final class StandardStreams {
    private StandardStreams() {}

    /** Whether the argument is {@code -}, which stands for the standard input or output. */
    static boolean isDash(Path file) {
        return file.toString().equals("-");
    }

    /**
     * Fails if the descriptor is a terminal, as with {@code kubectl exec -t}, because a terminal
     * alters binary data.
     */
    static void refuseTerminal(int descriptor, String advice) {
        String target;
        try {
            target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
        } catch (IOException notLinux) {
            return;
        }
        if (target.startsWith("/dev/pts/") || target.startsWith("/dev/tty")) {
            throw new CommandException(
                    "a backup cannot be read from or written to a terminal: " + advice);
        }
    }

    /** Opens a self-deleting temporary file in the first writable candidate directory. */
    static FileChannel spoolFile() {
        List<String> failures = new ArrayList<>();
        for (String directory :
                List.of(System.getProperty("java.io.tmpdir"), "/var/tmp", ".", "/dev/shm")) {
            try {
                return spoolFile(Path.of(directory));
            } catch (IOException failure) {
                failures.add(failure.toString());
            }
        }
        throw new CommandException(
                ("cannot write a temporary file (%s): specify a writable directory with"
                                + " RAFT_LOCK_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY")
                        .formatted(failures.get(0)));
    }

    /** Opens a private temporary file that disappears even if the process is killed. */
    static FileChannel spoolFile(Path directory) throws IOException {
        return FileChannel.open(
                Files.createTempFile(directory, Disks.SCRATCH_PREFIX, null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }
}
