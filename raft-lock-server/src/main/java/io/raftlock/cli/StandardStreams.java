package io.raftlock.cli;

import io.raftlock.server.ExitCode;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Binary data on the standard input and output. */
final class StandardStreams {
    private StandardStreams() {}

    /** Whether the argument stands for the standard input or output. */
    static boolean isDash(Path file) {
        return file.toString().equals("-");
    }

    /** A terminal would alter the bytes, as that of {@code kubectl exec -t} does. */
    static void refuseTerminal(int descriptor, String advice) {
        String target;
        try {
            target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
        } catch (IOException notLinux) {
            return;
        }
        if (target.startsWith("/dev/pts/") || target.startsWith("/dev/tty")) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "a backup cannot be read from or written to a terminal: " + advice);
        }
    }

    /** Opens a private temporary file, of which nothing is left when the process is killed. */
    static FileChannel spoolFile() {
        try {
            return FileChannel.open(
                    Files.createTempFile("raft-lock-", ".backup"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException failure) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    ("cannot write a temporary file (%s): specify a writable directory with"
                                    + " RAFT_LOCK_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY")
                            .formatted(failure));
        }
    }
}
