package io.raftlock.chaos.history;

import io.raftlock.chaos.history.Event.NodeSeen;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The connections that the faults of a run ended, and the elections from the first fault until the
 * nodes are stopped.
 */
public record Disruptions(long connections, List<Election> elections) {
    private static final Pattern PROOF = Pattern.compile("broke (\\d+) connections");

    /** Covers an election timeout, the election and the next status report. */
    private static final long CAUSE_NANOS = 2_000_000_000L;

    /** Shorter stalls leave most of an election timeout for a heartbeat. */
    private static final long LEAST_STALL_MILLIS = 300;

    /**
     * A rise of the highest term.
     *
     * @param seen first report of the new term
     * @param isExcused whether a stall or an overload of the machine may have caused it
     */
    public record Election(long termBefore, NodeSeen seen, boolean isExcused) {}

    public Disruptions {
        elections = List.copyOf(elections);
    }

    /** Returns the proof of a fault that ended connections, which is empty if it ended none. */
    public static String proof(long connections) {
        return connections > 0 ? "broke " + connections + " connections" : "";
    }

    public static Disruptions of(RunHistory history) {
        long connections =
                history.faults().stream()
                        .map(fault -> PROOF.matcher(fault.proof()))
                        .filter(Matcher::matches)
                        .mapToLong(proof -> Long.parseLong(proof.group(1)))
                        .sum();
        return new Disruptions(connections, elections(history));
    }

    private static List<Election> elections(RunHistory history) {
        long from =
                history.faults().stream()
                        .mapToLong(FaultInterval::beganNanos)
                        .min()
                        .orElse(Long.MAX_VALUE);
        long to = history.beganNanos(Event.Phase.STOP).orElse(Long.MAX_VALUE);
        List<Election> elections = new ArrayList<>();
        long term = 0;
        for (NodeSeen seen : history.all(NodeSeen.class).toList()) {
            long at = seen.atNanos();
            if (seen.term() > term && at >= from && at < to) {
                elections.add(
                        new Election(term, seen, wasMachineSlow(history, at - CAUSE_NANOS, at)));
            }
            term = Math.max(term, seen.term());
        }
        return elections;
    }

    private static boolean wasMachineSlow(RunHistory history, long fromNanos, long toNanos) {
        return history.stalls().within(fromNanos, toNanos).toMillis() >= LEAST_STALL_MILLIS
                || history.wasOverloaded(fromNanos, toNanos);
    }

    /** Returns the number of elections that the machine may have caused. */
    public long excusedElections() {
        return elections.stream().filter(Election::isExcused).count();
    }

    @Override
    public String toString() {
        return "%,d connections reset or closed, %,d elections (%,d on a stalled or overloaded machine)"
                .formatted(connections, elections.size(), excusedElections());
    }
}
