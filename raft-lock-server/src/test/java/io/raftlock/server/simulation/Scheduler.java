package io.raftlock.server.simulation;

/** The clock and the threads of a process under virtual time. Its tasks run one at a time. */
public interface Scheduler {
    long nanoTime();

    /** Runs the task later, never within this call. */
    void schedule(Runnable task, long delayNanos);
}
