package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stands in for the launcher shell where one JVM runs many commands: in the training run for class
 * data, and in tests. It forks the job itself, and receives no signals.
 */
public final class ForkingControl implements JobControl {
    /**
     * A script that runs the command once the {@link Watchdog} has written a line to the gate. If
     * the pipe closes first, the script exits, so the command never runs without a watchdog.
     */
    private static final String GATE_SCRIPT = "read -r _ <\"$1\" && shift && exec -- \"$@\"";

    @Override
    public void catchSignals() {}

    @Override
    public Optional<ReceivedSignal> awaitSignal(Duration timeout) throws InterruptedException {
        Thread.sleep(timeout);
        return Optional.empty();
    }

    @Override
    public boolean wasAskedToStop() {
        return false;
    }

    @Override
    public State state() {
        return State.RUNNING;
    }

    @Override
    public Job prepare(Path gate, List<String> command, long token, String lock)
            throws IOException {
        List<String> arguments =
                Stream.concat(Stream.of(gate.toString()), command.stream()).toList();
        Process process = Job.inNewSession(GATE_SCRIPT, "raft-lock", arguments).inheritIO().start();
        return new Job(
                process.pid(),
                process::destroyForcibly,
                process.onExit().thenApply(Process::exitValue));
    }
}
