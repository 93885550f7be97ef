package io.raftlock.cli;

/** Thrown when a command fails. The message says why, and what to do about it. */
final class CommandException extends RuntimeException {
    private final int exitCode;

    /** Creates an exception with the usual exit code, {@link ExitCode#CANNOT_START}. */
    CommandException(String message) {
        this(ExitCode.CANNOT_START, message);
    }

    /** Like {@link #CommandException(String)}, for a failure whose message is meant for users. */
    CommandException(Exception failure) {
        this(String.valueOf(failure.getMessage()));
    }

    /**
     * Creates an exception with the given exit code and message.
     *
     * @param exitCode one of {@link ExitCode}
     */
    CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
