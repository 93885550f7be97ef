package io.raftlock.chaos.host;

import io.raftlock.chaos.Patience;
import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** A JVM of its own that answers each line with a line. */
public final class ChildJvm implements AutoCloseable {
    private static final Duration BOUND = Patience.LONG;

    private final LineProcess process;

    private ChildJvm(LineProcess process) {
        this.process = process;
    }

    /**
     * Starts it.
     *
     * @param prefix of the command line
     * @param flags of the JVM
     */
    public static ChildJvm start(
            Class<?> main,
            List<String> prefix,
            List<String> flags,
            Map<String, String> environment,
            List<String> arguments) {
        List<String> allFlags = new ArrayList<>(Programs.SMALL_JVM);
        allFlags.addAll(flags);
        List<String> command = new ArrayList<>(prefix);
        command.addAll(Programs.java(allFlags, main.getName(), arguments));
        return new ChildJvm(
                Unchecked.get(() -> new LineProcess(command, environment, Redirect.INHERIT)));
    }

    /** Starts one that answers to the requests of {@link Child}, with shims. */
    public static ChildJvm withShims(Shim... shims) {
        return start(
                Child.class, List.of(), List.of(), Shim.environment(List.of(shims)), List.of());
    }

    public long pid() {
        return process.pid();
    }

    public String ask(String request) {
        tell(request);
        return answer();
    }

    public long askNumber(String request) {
        return Long.parseLong(ask(request));
    }

    public void tell(String request) {
        Unchecked.run(() -> process.writeLine(request));
    }

    public String answer() {
        try {
            return process.readLine(BOUND)
                    .orElseThrow(
                            () -> new IllegalStateException("process " + pid() + " has ended"));
        } catch (TimeoutException e) {
            throw new IllegalStateException("no answer from process " + pid(), e);
        }
    }

    /** As {@code kill -9}; returns when it is gone. */
    public void kill() {
        process.close();
        awaitEnd();
    }

    public void awaitEnd() {
        process.awaitExit(BOUND);
    }

    @Override
    public void close() {
        kill();
    }
}
