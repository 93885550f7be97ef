package io.raftlock.examples;

import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** A {@link Depositor} in a process of its own. */
final class DepositorProcess implements AutoCloseable {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final LineProcess process;

    DepositorProcess(List<String> arguments) {
        List<String> flags = new ArrayList<>(Programs.SMALL_JVM);
        flags.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        List<String> command = Programs.java(flags, Depositor.class.getName(), arguments);
        process = Unchecked.get(() -> new LineProcess(command));
        // A process that stands still would outlive this one.
        Runtime.getRuntime().addShutdownHook(new Thread(process::close));
    }

    /** Returns the next line that it prints. */
    String line() {
        try {
            return process.readLine(BOUND)
                    .orElseThrow(
                            () -> new DemoFailure("process %d has ended".formatted(process.pid())));
        } catch (TimeoutException e) {
            throw new DemoFailure("process %d prints nothing".formatted(process.pid()), e);
        }
    }

    /** Lets it write. */
    void proceed() {
        Unchecked.run(() -> process.writeLine(""));
    }

    /** As {@code kill -STOP}. */
    void pause() {
        Programs.pause(process.pid());
    }

    /** As {@code kill -CONT}. */
    void resume() {
        Programs.signal(process.pid(), "CONT");
    }

    @Override
    public void close() {
        process.close();
    }
}
