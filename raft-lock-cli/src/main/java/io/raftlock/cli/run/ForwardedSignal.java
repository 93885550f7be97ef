package io.raftlock.cli.run;

/**
 * The signals that are forwarded to a job, with their Linux numbers. Keep in sync with {@code
 * lib-run.sh}.
 */
enum ForwardedSignal {
    HUP(1),
    INT(2),
    QUIT(3),
    ABRT(6),
    USR1(10),
    USR2(12),
    ALRM(14),
    TERM(15),
    WINCH(28),
    PWR(30);

    /** The exit code of a process killed by SIGKILL. */
    static final int SIGKILL_EXIT_CODE = 137;

    /** The offset that shells add to a signal number to form an exit code. */
    private static final int SIGNAL_EXIT_BASE = 128;

    private final int number;

    ForwardedSignal(int number) {
        this.number = number;
    }

    /** Whether the signal terminates a process that does not handle it. */
    boolean isFatal() {
        return this != WINCH;
    }

    boolean asksToStop() {
        return this == TERM || this == INT;
    }

    int exitCode() {
        return SIGNAL_EXIT_BASE + number;
    }
}
