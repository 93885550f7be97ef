package io.raftlock.cli.run;

/** The signals that are passed on to a job, with their numbers on Linux. Also in lib-run.sh. */
enum PassedSignal {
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

    /** That of a process that SIGKILL has ended. */
    static final int KILLED = 137;

    /** What shells add to the number of a signal. */
    private static final int SIGNALLED = 128;

    private final int number;

    PassedSignal(int number) {
        this.number = number;
    }

    /** Whether it ends a process that does not handle it. */
    boolean isFatal() {
        return this != WINCH;
    }

    int exitCode() {
        return SIGNALLED + number;
    }
}
