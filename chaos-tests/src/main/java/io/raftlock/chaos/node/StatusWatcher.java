package io.raftlock.chaos.node;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.NodeSeen;
import io.raftlock.chaos.history.EventLine;
import io.raftlock.chaos.net.Host;
import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.Programs;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the latest status of all nodes, from a {@link StatusProbe} on a host of the network. A
 * thread of its own reads the output of that program. Thread-safe.
 */
public final class StatusWatcher implements AutoCloseable {
    /** If this variable is set on its host, the program also polls health pages and metrics. */
    public static final String HEALTH_VARIABLE = "RAFT_LOCK_CHAOS_HEALTH";

    private static final String LEADER = "LEADER";
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration END_BOUND = Duration.ofSeconds(5);

    private final LineProcess process;
    private final Consumer<Event> events;
    private final long startNanos = System.nanoTime();
    private final Map<String, NodeSeen> latest = new ConcurrentHashMap<>();
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    private final Thread reader;

    private StatusWatcher(LineProcess process, Consumer<Event> events) {
        this.process = process;
        this.events = events;
        reader = process.listen(line -> take(EventLine.parse(line)), this::noteStop);
    }

    /**
     * Starts the program.
     *
     * @param host on which the program runs
     * @param nodes names of the nodes on that host
     * @param interval interval of the polls
     * @param errors file for the program's errors
     * @param events receives each answer, and the first failure after an answer, on a thread of its
     *     own
     * @throws IOException if the program cannot be started
     */
    public static StatusWatcher start(
            Host host, List<String> nodes, Duration interval, Path errors, Consumer<Event> events)
            throws IOException {
        List<String> arguments = new ArrayList<>(List.of(Long.toString(interval.toMillis())));
        arguments.addAll(nodes);
        List<String> command = host.java(Programs.SMALL_JVM, StatusProbe.class, arguments);
        Redirect log = Redirect.appendTo(errors.toFile());
        return new StatusWatcher(new LineProcess(command, Map.of(), log), events);
    }

    /** Returns the id of the program's process. */
    public long pid() {
        return process.pid();
    }

    /** Returns the status of the leader, if there was one within the last second. */
    public Optional<NodeSeen> leader() {
        long now = System.nanoTime();
        return latest.values().stream()
                .filter(seen -> seen.role().equals(LEADER))
                .filter(seen -> now - seen.atNanos() < FRESH_NANOS)
                .max(Comparator.comparingLong(NodeSeen::term));
    }

    /** Returns the latest status of a node. */
    public Optional<NodeSeen> latest(String node) {
        return Optional.ofNullable(latest.get(node));
    }

    /** Returns why a node did not answer the latest poll, or empty if it did. */
    public Optional<String> failure(String node) {
        return Optional.ofNullable(failures.get(node));
    }

    /** Returns the time since a node's last answer, or since the start if it never answered. */
    public Duration silentFor(String node) {
        NodeSeen seen = latest.get(node);
        long since = seen == null ? startNanos : seen.atNanos();
        return Duration.ofNanos(System.nanoTime() - since);
    }

    /** Stops the program. */
    @Override
    public void close() {
        process.close();
        try {
            reader.join(END_BOUND.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void take(Event event) {
        if (event instanceof NodeSeen seen) {
            latest.put(seen.node(), seen);
            failures.remove(seen.node());
            events.accept(seen);
        } else if (event instanceof Event.HealthSeen) {
            events.accept(event);
        } else if (event instanceof Event.Noted failed
                && failures.put(failed.where(), failed.text()) == null) {
            events.accept(failed);
        }
    }

    private void noteStop(IOException cause) {
        String text = "stopped: " + cause.getMessage();
        events.accept(
                new Event.Noted(System.nanoTime(), StatusProbe.NO_ANSWER, "status-watch", text));
    }
}
