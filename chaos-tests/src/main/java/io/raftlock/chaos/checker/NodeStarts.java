package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.RunHistory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds faults that leave no majority because other nodes are still starting. */
final class NodeStarts {
    /** A longer start is no excuse, even on a busy machine. */
    private static final Duration LONGEST = Duration.ofSeconds(20);

    private final List<Event.NodeStarted> starts;
    private final List<Event.NodeSeen> running;

    NodeStarts(RunHistory history) {
        starts = history.all(Event.NodeStarted.class).toList();
        running =
                history.all(Event.NodeSeen.class)
                        .filter(seen -> !seen.role().equals("UNINITIALIZED"))
                        .toList();
    }

    /**
     * Returns when enough nodes that the fault does not affect had started to form a majority, or
     * when the last of them had if they are too few. Returns the beginning of the fault if no start
     * was in the way.
     */
    long majorityNanos(FaultInterval fault) {
        Map<String, Long> started = new HashMap<>();
        starts.stream()
                .filter(start -> start.atNanos() < fault.beganNanos())
                .forEach(start -> started.merge(start.node(), start.atNanos(), Math::max));
        int majority = started.size() / 2 + 1;
        started.keySet().removeAll(fault.targets());
        return started.entrySet().stream()
                .mapToLong(start -> readyNanos(start.getKey(), start.getValue()))
                .sorted()
                .limit(majority)
                .reduce(fault.beganNanos(), Math::max);
    }

    /** Returns when a node had finished a start, or when it should have, if that is earlier. */
    long readyNanos(String node, long startedNanos) {
        return running.stream()
                .filter(seen -> seen.node().equals(node) && seen.atNanos() > startedNanos)
                .mapToLong(Event.NodeSeen::atNanos)
                .reduce(startedNanos + LONGEST.toNanos(), Math::min);
    }
}
