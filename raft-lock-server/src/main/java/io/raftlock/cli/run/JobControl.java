package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The process that the caller has started: it receives the signals, and provides the job. */
public interface JobControl extends AutoCloseable {
    /** What that process does. */
    enum State {
        RUNNING,
        PAUSED,
        GONE
    }

    /** Returns the shell of {@code scripts/raft-lock}, or this JVM if it was started without it. */
    static JobControl open() throws IOException {
        String launcher = System.getProperty(Launcher.PROPERTY);
        return launcher == null ? new DirectControl() : Launcher.connect(launcher);
    }

    /** Whether the command gets its arguments byte for byte, whatever the locale. */
    boolean keepsArguments();

    /** From now on signals are kept for {@link #awaitSignal}. Before, they end this process. */
    void catchSignals();

    Optional<ReceivedSignal> awaitSignal(Duration longest) throws InterruptedException;

    State state();

    /**
     * Returns the job, which has not begun yet.
     *
     * @param gate a pipe from which it reads a line before it runs the command
     * @param command the last arguments of this process
     */
    Job prepare(Path gate, List<String> command, long token, String lock) throws IOException;

    @Override
    void close();
}
