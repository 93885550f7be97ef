package io.raftlock.examples;

import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** A {@link LockUser} in a process of its own, as seen by the one who gives it orders. */
final class UserProcess implements AutoCloseable {
    private static final Duration EXIT_BOUND = Duration.ofSeconds(10);

    private final String name;
    private final LineProcess process;
    private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final BiConsumer<String, Event> remarks;

    private UserProcess(String name, LineProcess process, BiConsumer<String, Event> remarks) {
        this.name = name;
        this.remarks = remarks;
        this.process = process;
        process.listen(line -> take(parse(line, System.nanoTime())), killed -> {});
    }

    /** One line that it reported, and when it arrived. */
    record Event(Report what, String detail, long nanos) {}

    /**
     * Starts the process.
     *
     * @param remarks is told at once of what it says of its session without being asked
     */
    static UserProcess start(
            String name, Duration ttl, List<String> endpoints, BiConsumer<String, Event> remarks) {
        List<String> flags = new ArrayList<>(Programs.SMALL_JVM);
        flags.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        List<String> arguments = new ArrayList<>(List.of(name, Long.toString(ttl.toMillis())));
        arguments.addAll(endpoints);
        List<String> command = Programs.java(flags, LockUser.class.getName(), arguments);
        return new UserProcess(name, Unchecked.get(() -> new LineProcess(command)), remarks);
    }

    String name() {
        return name;
    }

    long pid() {
        return process.pid();
    }

    void order(String line) {
        try {
            process.writeLine(line);
        } catch (IOException e) {
            throw new DemoFailure("%s's process takes no orders any more".formatted(name), e);
        }
    }

    /**
     * Waits for that report.
     *
     * @throws DemoFailure if it does not come in time, or it reports a failure or another outcome
     */
    Event await(Report wanted, Duration bound) {
        long deadline = System.nanoTime() + bound.toNanos();
        while (true) {
            Event event = next(wanted, bound, deadline);
            if (event.what() == wanted) {
                return event;
            }
            switch (event.what()) {
                case SESSION, QUEUED, SUSPECT, RECOVERED -> {}
                case LOST -> throw unexpected("its session is lost: " + event.detail());
                case FAILED -> throw unexpected(event.detail());
                case GRANTED, RELEASED ->
                        throw unexpected(
                                "it says \"%s\" where %s was due"
                                        .formatted(lower(event.what()), lower(wanted)));
            }
        }
    }

    /**
     * Makes sure that it has not got the lock until now.
     *
     * @throws DemoFailure if it has
     */
    void requireWaiting() {
        if (events.stream().anyMatch(event -> event.what() == Report.GRANTED)) {
            throw unexpected("it was granted the lock while another held it");
        }
    }

    /** Kills the process as kill -9 does. */
    void kill() {
        process.close();
        process.awaitExit(EXIT_BOUND);
    }

    @Override
    public void close() {
        kill();
    }

    private Event next(Report wanted, Duration bound, long deadline) {
        try {
            Event event = events.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (event == null) {
                throw unexpected(
                        "no \"%s\" from it within %d s"
                                .formatted(lower(wanted), bound.toSeconds()));
            }
            return event;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DemoFailure("interrupted", e);
        }
    }

    private void take(Event event) {
        if (event.what() == Report.SUSPECT || event.what() == Report.RECOVERED) {
            remarks.accept(name, event);
        }
        events.add(event);
    }

    private static Event parse(String line, long nanos) {
        int space = line.indexOf(' ');
        String word = space < 0 ? line : line.substring(0, space);
        String detail = space < 0 ? "" : line.substring(space + 1);
        for (Report each : Report.values()) {
            if (each.name().equals(word)) {
                return new Event(each, detail, nanos);
            }
        }
        return new Event(Report.FAILED, "cannot read its report: " + line, nanos);
    }

    private DemoFailure unexpected(String what) {
        return new DemoFailure("%s (pid %d): %s".formatted(name, process.pid(), what));
    }

    private static String lower(Report what) {
        return what.name().toLowerCase(Locale.ROOT);
    }
}
