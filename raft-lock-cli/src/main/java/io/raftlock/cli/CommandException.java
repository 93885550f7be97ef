package io.raftlock.cli;

/** Thrown when a command fails. The message says why, and what to do about it. */
final class CommandException extends RuntimeException {
    private final int exitCode;

    /**
     * Creates an exception with the given exit code and message.
     *
     * @param exitCode one of {@link io.raftlock.server.ExitCode}
     */
    CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
