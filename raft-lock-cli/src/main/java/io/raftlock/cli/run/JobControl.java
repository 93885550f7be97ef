package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Creates a <em>job</em> (a command and all the processes that it starts), and receives the signals
 * meant for it. An instance represents the process that the user started, which is the launcher
 * shell.
 */
public interface JobControl {
    /** The state of the process that the user started. */
    enum State {
        RUNNING,
        PAUSED,
        GONE
    }

    /** Opens a control when a command needs one. */
    interface Source {
        JobControl open() throws IOException;
    }

    /**
     * Starts queuing signals for {@link #awaitSignal}. Before this call, a fatal signal terminates
     * this process.
     */
    void catchSignals();

    /** Returns the next queued signal, or empty if none arrives within the timeout. */
    Optional<ReceivedSignal> awaitSignal(Duration timeout) throws InterruptedException;

    /** Whether {@link #awaitSignal} has returned a request to stop. */
    boolean wasAskedToStop();

    State state();

    /**
     * Returns a job that is waiting to start.
     *
     * @param gate a pipe from which the job reads a line before it runs the command
     * @param command the command and its arguments, which must be the last arguments of this
     *     process
     * @param token the fencing token to pass to the command
     * @param lock the lock name to pass to the command
     */
    Job prepare(Path gate, List<String> command, long token, String lock) throws IOException;
}
