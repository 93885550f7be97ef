package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Creates a <em>job</em> (a command and all the processes that it starts), and receives the signals
 * meant for it. An instance represents the process that the user started: either the launcher shell
 * or this JVM.
 */
public interface JobControl extends AutoCloseable {
    /** The state of the process that the user started. */
    enum State {
        RUNNING,
        PAUSED,
        GONE
    }

    /**
     * Returns a control backed by the {@code scripts/raft-lock} shell, or by this JVM if it was
     * started directly.
     */
    static JobControl open() throws IOException {
        String launcher = System.getProperty(Launcher.PROPERTY);
        return launcher == null ? new DirectControl() : Launcher.connect(launcher);
    }

    /**
     * Lets signals terminate a process that will run no job. Behind the launcher shell, the JVM
     * receives none until a control is opened.
     */
    static void obeySignals() {
        try {
            open().close();
        } catch (IOException launcherIsGone) {
            // Nobody is left to report a signal.
        }
    }

    /** Whether the command receives its arguments byte for byte, whatever the locale. */
    boolean keepsArguments();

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

    @Override
    void close();
}
