package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Disruptions;
import io.raftlock.chaos.history.Event.NodeSeen;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.schedule.FaultKind;

/**
 * A harmless fault does not end a leadership. Ignores faults that overlap others or a stall of the
 * machine. If the schedule requires a steady leader, every election that the machine does not
 * explain is a violation.
 */
final class SteadyLeaderCheck extends Check {
    /** How long after another fault an election can still be its effect. */
    private static final long ALONE_NANOS = 3_000_000_000L;

    SteadyLeaderCheck() {
        super(
                17,
                "steady leader",
                "a leader keeps leading if it is only slow to apply entries or loses connections",
                "harmless faults");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        RunHistory history = evidence.history();
        if (evidence.settings().steadyLeader()) {
            findings.examined(history.faults().size());
            Disruptions.of(history).elections().stream()
                    .filter(election -> !election.isExcused())
                    .forEach(
                            election ->
                                    findings.add(
                                            describe(election, history),
                                            election.seen().atNanos()));
            return;
        }
        history.faults().stream()
                .filter(fault -> evidence.settings().kinds().harmless().contains(fault.kind()))
                .filter(fault -> !fault.began().leader().isEmpty())
                .filter(fault -> isAlone(fault, history))
                .forEach(fault -> check(fault, history, findings));
    }

    private static String describe(Disruptions.Election election, RunHistory history) {
        NodeSeen seen = election.seen();
        FaultInterval last =
                history.faults().stream()
                        .filter(fault -> fault.beganNanos() <= seen.atNanos())
                        .reduce((earlier, later) -> later)
                        .orElseThrow();
        return "%s was in term %d after %d, %,d ms after the beginning of %s"
                .formatted(
                        seen.node(),
                        seen.term(),
                        election.termBefore(),
                        (seen.atNanos() - last.beganNanos()) / 1_000_000,
                        last);
    }

    private static boolean isAlone(FaultInterval fault, RunHistory history) {
        long from = fault.beganNanos() - ALONE_NANOS;
        boolean isOnly =
                history.faults().stream()
                        .filter(other -> other.began().step() != fault.began().step())
                        .noneMatch(other -> other.touches(from, fault.endedNanos()));
        // On an overloaded machine, a refused follower may take an election timeout to reconnect.
        boolean isExcused =
                fault.kind().equals(FaultKind.REFUSE.name())
                        && history.wasOverloaded(from, fault.endedNanos());
        return isOnly && !isExcused && history.stalls().within(from, fault.endedNanos()).isZero();
    }

    private static void check(FaultInterval fault, RunHistory history, Findings findings) {
        findings.examined();
        history.all(NodeSeen.class)
                .filter(seen -> fault.touches(seen.atNanos(), seen.atNanos()))
                .filter(seen -> seen.term() > fault.began().term())
                .findFirst()
                .ifPresent(
                        seen ->
                                findings.add(
                                        "in %s, %s no longer led: %s was in term %d after %d"
                                                .formatted(
                                                        fault,
                                                        fault.began().leader(),
                                                        seen.node(),
                                                        seen.term(),
                                                        fault.began().term()),
                                        seen.atNanos()));
    }
}
