package io.raftlock.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The standard output of the process. Unlike {@link System#out}, it remembers why a write failed,
 * so that no command reports success after its result was lost. Used by the main thread.
 */
final class StandardOutput extends OutputStream {
    private static final int FILE_TYPE_MASK = 0xF000;
    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xC000;

    private static @Nullable PrintStream installedStream;

    private final OutputStream out = new FileOutputStream(FileDescriptor.out);
    private boolean hasWritten;
    private @Nullable IOException failure;

    private StandardOutput() {}

    static StandardOutput install() {
        StandardOutput output = new StandardOutput();
        installedStream = new PrintStream(output, true, UTF_8);
        return output;
    }

    /** Returns the stream for command results. */
    static PrintStream stream() {
        return installedStream == null ? System.out : installedStream;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
            hasWritten |= length > 0;
        } catch (IOException writeFailure) {
            failure = writeFailure;
            throw writeFailure;
        }
    }

    /**
     * Returns the exit code for the process: the command's exit code, unless the command succeeded
     * but its output was lost. Reports a failed write on standard error, unless the output is a
     * pipe or a socket.
     */
    int exitCode(int commandExitCode) {
        if (failure == null
                || (commandExitCode != ExitCode.OK && commandExitCode != ExitCode.OUTPUT_CLOSED)) {
            return commandExitCode;
        }
        if (isPipeOrSocket()) {
            // A reader such as "grep -q" closes the pipe once it has seen enough, so a failed write
            // is an error only if nothing was written.
            return hasWritten ? commandExitCode : ExitCode.OUTPUT_CLOSED;
        }
        System.err.printf(
                "raft-lock: the command has run, but its output could not be written (%s): check where standard output is redirected to%n",
                failure.getMessage());
        return ExitCode.OUTPUT_CLOSED;
    }

    private static boolean isPipeOrSocket() {
        try {
            int type =
                    (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode")
                            & FILE_TYPE_MASK;
            return type == PIPE || type == SOCKET;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
