package io.raftlock.chaos.history;

import io.raftlock.chaos.history.Event.Action;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All events of a run in order of time, with the calls and faults joined from them. Immutable. */
public final class RunHistory {
    private final List<Event> events;

    /** A cache, because checkers look up rare events among millions again and again. */
    private final Map<Class<?>, List<Event>> byType = new ConcurrentHashMap<>();

    private final List<String> problems;
    private final List<Operation> operations;
    private final Map<Long, Operation> byCall = new HashMap<>();
    private final Map<Long, Operation> retriedBy = new HashMap<>();
    private final Map<Long, Long> settledNanos = new HashMap<>();
    private final Map<Long, List<Event.Believed>> beliefs = new HashMap<>();
    private final List<FaultInterval> faults;
    private final Stalls stalls;
    private final Set<String> httpClients;

    private RunHistory(List<Event> recorded, List<String> known) {
        events = recorded.stream().sorted(Comparator.comparingLong(Event::atNanos)).toList();
        List<String> found = new ArrayList<>(known);
        operations = new OperationJoin(found).join(events);
        problems = List.copyOf(found);
        operations.forEach(operation -> byCall.put(operation.call(), operation));
        all(Event.Believed.class)
                .forEach(
                        belief ->
                                beliefs.computeIfAbsent(belief.call(), call -> new ArrayList<>())
                                        .add(belief));
        faults = joinFaults();
        stalls = Stalls.of(all(Event.MachineStalled.class).toList());
        httpClients =
                all(Event.ClientStarted.class)
                        .filter(started -> started.workload().equals("HTTP_CALLERS"))
                        .map(Event.ClientStarted::client)
                        .collect(Collectors.toSet());
        linkRetries();
    }

    /** Creates a history from events in any order. */
    public static RunHistory of(List<? extends Event> events) {
        return new RunHistory(List.copyOf(events), List.of());
    }

    /**
     * Reads a file of {@link EventLog}.
     *
     * @throws IOException if the file cannot be read at all
     */
    public static RunHistory read(Path file) throws IOException {
        RecordedEvents read = RecordedEvents.read(file);
        return new RunHistory(read.events(), read.problems());
    }

    /** Returns this history with additional events. */
    public RunHistory with(List<? extends Event> more) {
        List<Event> all = new ArrayList<>(events);
        all.addAll(more);
        return new RunHistory(all, problems);
    }

    private List<FaultInterval> joinFaults() {
        Map<Integer, Event.FaultEnded> ends = new HashMap<>();
        all(Event.FaultEnded.class).forEach(end -> ends.put(end.step(), end));
        return all(Event.FaultBegan.class)
                .map(began -> new FaultInterval(began, ends.get(began.step())))
                .toList();
    }

    private record Actor(String client, int actor) {}

    private void linkRetries() {
        Map<Actor, Operation> last = new HashMap<>();
        for (Operation operation : operations) {
            Actor actor = new Actor(operation.client(), operation.invoked().actor());
            if (operation.action() != Action.RETRY) {
                last.put(actor, operation);
            } else if (last.get(actor) != null) {
                Operation first = last.get(actor);
                retriedBy.put(operation.call(), first);
                if (operation.isOk()) {
                    settledNanos.merge(first.call(), operation.returnedNanos(), Math::min);
                }
            }
        }
    }

    /** Returns reasons why events may be missing, or empty. */
    public List<String> problems() {
        return problems;
    }

    public List<Event> events() {
        return events;
    }

    /** Returns the events of one type, in order of time. */
    public <T extends Event> Stream<T> all(Class<T> type) {
        return byType
                .computeIfAbsent(type, key -> events.stream().filter(key::isInstance).toList())
                .stream()
                .map(type::cast);
    }

    /** Returns all calls, in the order in which they began. */
    public List<Operation> operations() {
        return operations;
    }

    public @Nullable Operation operation(long call) {
        return byCall.get(call);
    }

    public boolean isOverHttp(Operation call) {
        return httpClients.contains(call.client());
    }

    /** Returns the call that a RETRY repeats: the last one of its actor that is no retry. */
    public Optional<Operation> retriedBy(Operation retry) {
        return Optional.ofNullable(retriedBy.get(retry.call()));
    }

    /**
     * Returns the time by which a call took effect: when it or a retry of it returned OK. Returns
     * {@link Operation#NEVER} if neither did. A failed call may have an effect that is revoked
     * later, and a release that did not wait takes effect at any later time.
     */
    public long settledNanos(Operation operation) {
        boolean isSettled = operation.isOk() && operation.action() != Action.ASYNC_RELEASE;
        return Math.min(
                isSettled ? operation.returnedNanos() : Operation.NEVER,
                settledNanos.getOrDefault(operation.call(), Operation.NEVER));
    }

    /** Returns the calls on each lock, in the order in which they began. */
    public Map<String, List<Operation>> byLock() {
        Map<String, List<Operation>> byLock = new TreeMap<>();
        for (Operation operation : operations) {
            for (String name : operation.locks()) {
                byLock.computeIfAbsent(name, lock -> new ArrayList<>()).add(operation);
            }
        }
        return byLock;
    }

    /** Returns the events about the hold of a call, in order of time. */
    public List<Event.Believed> beliefs(long call) {
        return beliefs.getOrDefault(call, List.of());
    }

    /** Returns the last time at which the client reported the hold of a call. */
    public OptionalLong believedUntil(long call) {
        return beliefs(call).stream().mapToLong(Event.Believed::atNanos).max();
    }

    /**
     * Returns the last time at which the client's guard confirmed the hold of a call, or empty if
     * it never did. The answer itself confirms nothing: a pause can delay it beyond the lease.
     */
    public OptionalLong confirmedUntil(Operation call) {
        return believedUntil(call.call()).stream().filter(at -> at > call.returnedNanos()).max();
    }

    /** Returns all faults, in order of their beginning. */
    public List<FaultInterval> faults() {
        return faults;
    }

    /** Returns the stalls of the machine. */
    public Stalls stalls() {
        return stalls;
    }

    /** Whether the machine was overloaded at some time in a period. */
    public boolean wasOverloaded(long fromNanos, long toNanos) {
        return all(Event.Noted.class)
                .filter(noted -> noted.kind().equals(Event.Noted.OVERLOAD))
                .anyMatch(noted -> noted.atNanos() >= fromNanos && noted.atNanos() <= toNanos);
    }

    /** Whether the nodes were found to demand TLS and credentials before the clients started. */
    public boolean isSecured() {
        return all(Event.Noted.class).anyMatch(noted -> noted.kind().equals(Event.Noted.SECURED));
    }

    /** Returns when a phase began, or empty if the run did not reach it. */
    public OptionalLong beganNanos(Event.Phase phase) {
        return all(Event.PhaseBegan.class)
                .filter(began -> began.phase() == phase)
                .mapToLong(Event::atNanos)
                .findFirst();
    }

    /** Returns the indexes at which nodes reported a digest of their state. */
    public Set<Long> digestIndexes() {
        Set<Long> indexes = new TreeSet<>();
        all(Event.NodeSeen.class).forEach(seen -> indexes.add(seen.appliedIndex()));
        return indexes;
    }

    /** Returns the time of the first event, or 0 without any. */
    public long startNanos() {
        return events.isEmpty() ? 0 : events.get(0).atNanos();
    }

    /** Returns the time of the last event, or 0 without any. */
    public long endNanos() {
        return events.isEmpty() ? 0 : events.get(events.size() - 1).atNanos();
    }
}
