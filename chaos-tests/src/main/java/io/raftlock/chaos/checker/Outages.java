package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.RunHistory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the periods in which a majority of the nodes had exited or were still starting. */
final class Outages {
    private Outages() {}

    /**
     * A period without a running majority.
     *
     * @param toNanos when a majority was running again, or the end of the run
     * @param down the nodes that were not running when the period began
     */
    record Outage(long fromNanos, long toNanos, Set<String> down) {
        /** Whether a fault explains this outage without the help of another. */
        boolean isCausedBy(FaultInterval fault) {
            return fault.touches(fromNanos, fromNanos) && fault.targets().containsAll(down);
        }
    }

    private record Change(long atNanos, String node, boolean isRunning) {}

    /** Returns the outages after the cluster's first start, in order of time. */
    static List<Outage> of(RunHistory history, NodeStarts starts) {
        Set<String> down = new HashSet<>();
        history.all(Event.NodeStarted.class).forEach(start -> down.add(start.node()));
        int tolerated = (down.size() - 1) / 2;
        List<Outage> outages = new ArrayList<>();
        for (Change change : changes(history, starts)) {
            boolean hadMajority = down.size() <= tolerated;
            if (change.isRunning) {
                down.remove(change.node);
            } else {
                down.add(change.node);
            }
            boolean hasMajority = down.size() <= tolerated;
            if (hadMajority && !hasMajority) {
                outages.add(new Outage(change.atNanos, history.endNanos(), Set.copyOf(down)));
            } else if (!hadMajority && hasMajority && !outages.isEmpty()) {
                Outage open = outages.remove(outages.size() - 1);
                outages.add(new Outage(open.fromNanos, change.atNanos, open.down));
            }
        }
        return outages;
    }

    private static List<Change> changes(RunHistory history, NodeStarts starts) {
        List<Event.NodeEnded> ends = history.all(Event.NodeEnded.class).toList();
        List<Change> changes = new ArrayList<>();
        ends.forEach(end -> changes.add(new Change(end.atNanos(), end.node(), false)));
        for (Event.NodeStarted start : history.all(Event.NodeStarted.class).toList()) {
            long readyNanos = starts.readyNanos(start.node(), start.atNanos());
            boolean endedEarlier =
                    ends.stream()
                            .filter(end -> end.node().equals(start.node()))
                            .anyMatch(
                                    end ->
                                            end.life() == start.life()
                                                    && end.atNanos() <= readyNanos);
            if (!endedEarlier) {
                changes.add(new Change(readyNanos, start.node(), true));
            }
        }
        changes.sort(Comparator.comparingLong(Change::atNanos));
        return changes;
    }
}
