package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Disruptions;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.ClientStarted;
import io.raftlock.chaos.history.Event.HealthSeen;
import io.raftlock.chaos.history.Event.NodeSeen;
import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.LoggedForce;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.server.format.Formats;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Whether a run is a meaningful test.
 *
 * @param reasons reasons why not, or empty
 */
public record Validity(List<String> reasons) {
    private static final String REDIS_WORKLOAD = "REDIS_KEYS";
    private static final String OPERATOR_WORKLOAD = "OPERATOR";

    public Validity {
        reasons = List.copyOf(reasons);
    }

    public boolean isValid() {
        return reasons.isEmpty();
    }

    /** Judges a run by what happened in it, regardless of the results of checks. */
    public static Validity of(Evidence evidence) {
        List<String> reasons = new ArrayList<>();
        evidence.history().problems().forEach(problem -> reasons.add("recorder: " + problem));
        checkProgress(evidence.history(), reasons);
        checkCache(evidence, reasons);
        checkKeys(evidence, reasons);
        checkHttp(evidence, reasons);
        checkMinimumHolds(evidence, reasons);
        checkUpgrade(evidence, reasons);
        checkOperator(evidence, reasons);
        checkHealthReports(evidence, reasons);
        checkProofs(evidence, reasons);
        checkLeaders(evidence, reasons);
        checkLedger(evidence, reasons);
        return new Validity(reasons);
    }

    // -- successful calls of each kind before, during and after the faults

    private static void checkProgress(RunHistory history, List<String> reasons) {
        OptionalLong faults = history.beganNanos(Phase.FAULTS);
        OptionalLong recovery = history.beganNanos(Phase.RECOVERY);
        if (faults.isEmpty() || recovery.isEmpty()) {
            reasons.add("the run did not complete its phases");
            return;
        }
        long from = faults.getAsLong();
        long to = recovery.getAsLong();
        Set<Action> used = EnumSet.noneOf(Action.class);
        history.operations().forEach(call -> used.add(call.action()));
        if (used.isEmpty()) {
            reasons.add("there are no calls");
        }
        for (Action action : used) {
            requireOk(action, "before", history, Long.MIN_VALUE, from, reasons);
            requireOk(action, "during", history, from, to, reasons);
            requireOk(action, "after", history, to, Long.MAX_VALUE, reasons);
        }
    }

    private static void requireOk(
            Action action,
            String when,
            RunHistory history,
            long fromNanos,
            long toNanos,
            List<String> reasons) {
        boolean any =
                history.operations().stream()
                        .filter(call -> call.action() == action && call.isOk())
                        .mapToLong(Operation::returnedNanos)
                        .anyMatch(nanos -> nanos >= fromNanos && nanos < toNanos);
        if (!any) {
            reasons.add("no %s was OK %s the faults".formatted(action, when));
        }
    }

    private static void checkCache(Evidence evidence, List<String> reasons) {
        List<Operation> calls =
                evidence.history().operations().stream().filter(Operation::isCached).toList();
        if (!calls.isEmpty()
                && calls.stream().allMatch(call -> evidence.takenAgainBy(call) == null)) {
            reasons.add("no lock was taken from a cache");
        }
        if (calls.stream().anyMatch(call -> call.action() == Action.HAND_OFF_LOCK)
                && new HandOffCheck().run(evidence).examined() == 0) {
            reasons.add("no lock was handed off while another client waited");
        }
    }

    private static void checkKeys(Evidence evidence, List<String> reasons) {
        RunHistory history = evidence.history();
        checkRedisson(history, reasons);
        boolean hasRedis = hasWorkload(REDIS_WORKLOAD, evidence);
        KeyContention contention = KeyContention.of(evidence);
        if (hasRedis && evidence.ledger().keyChanges().isEmpty()) {
            reasons.add("no Redis key was set");
        } else if (hasRedis && (contention.redisBlocked() == 0 || contention.javaBlocked() == 0)) {
            reasons.add("Redis clients and Java clients did not block each other");
        }
    }

    /** Judges each host, because a fault may end one of its processes as soon as it starts. */
    private static void checkRedisson(RunHistory history, List<String> reasons) {
        Set<String> served = new HashSet<>();
        history.operations().stream()
                .filter(Operation::isOk)
                .forEach(call -> served.add(call.invoked().client()));
        Map<String, Boolean> byHost = new TreeMap<>();
        history.all(ClientStarted.class)
                .filter(started -> started.workload().equals("REDISSON"))
                .forEach(
                        started ->
                                byHost.merge(
                                        started.process(),
                                        served.contains(started.client()),
                                        Boolean::logicalOr));
        byHost.forEach(
                (host, isServed) -> {
                    if (!isServed) {
                        reasons.add("the Redisson client on %s got no lock".formatted(host));
                    }
                });
    }

    private static void checkHttp(Evidence evidence, List<String> reasons) {
        RunHistory history = evidence.history();
        long fromNanos = history.beganNanos(Phase.FAULTS).orElse(Long.MAX_VALUE);
        if (hasWorkload("HTTP_CALLERS", evidence)
                && history.operations().stream()
                        .filter(history::isOverHttp)
                        .noneMatch(call -> call.isGranted() && call.invokedNanos() >= fromNanos)) {
            reasons.add("no HTTP caller got a lock after the faults began");
        }
    }

    private static void checkMinimumHolds(Evidence evidence, List<String> reasons) {
        if (hasWorkload("MINIMUM_HOLDS", evidence)
                && evidence.ledger().holds().values().stream()
                        .flatMap(List::stream)
                        .noneMatch(LoggedHold::isReservation)) {
            reasons.add("no hold ended before its minimum hold was over");
        }
    }

    private static void checkUpgrade(Evidence evidence, List<String> reasons) {
        if (evidence.history().faults().stream().anyMatch(fault -> fault.kind().equals("UPGRADE"))
                && evidence.ledger().format() < Formats.NEWEST) {
            reasons.add(
                    "the upgrade did not complete: the log has format "
                            + evidence.ledger().format());
        }
    }

    private static void checkOperator(Evidence evidence, List<String> reasons) {
        if (!hasWorkload(OPERATOR_WORKLOAD, evidence)) {
            return;
        }
        List<LoggedForce> forces = evidence.ledger().forces();
        if (forces.stream().noneMatch(force -> force.graceMillis() == 0)) {
            reasons.add("no hold was released by force without a grace period");
        }
        if (forces.stream().noneMatch(force -> force.graceMillis() > 0)) {
            reasons.add("no hold was released by force with a grace period");
        }
        if (evidence.ledger().quotas().refusals() == 0) {
            reasons.add("no request was refused for a quota");
        }
    }

    /** A probe that never reads a good report could not find a false one either. */
    private static void checkHealthReports(Evidence evidence, List<String> reasons) {
        if (hasWorkload(SteadyGrants.WORKLOAD, evidence)
                && evidence.history()
                        .all(HealthSeen.class)
                        .noneMatch(seen -> seen.byPage() && seen.byMetric())) {
            reasons.add("no node ever reported that it can grant locks");
        }
    }

    private static boolean hasWorkload(String workload, Evidence evidence) {
        return evidence.history()
                .all(ClientStarted.class)
                .anyMatch(started -> started.workload().equals(workload));
    }

    // -- faults with an effect

    private static void checkProofs(Evidence evidence, List<String> reasons) {
        List<FaultInterval> faults = evidence.history().faults();
        if (faults.isEmpty()) {
            reasons.add("there were no faults");
            return;
        }
        List<FaultInterval> unproven =
                faults.stream().filter(fault -> fault.proof().isEmpty()).toList();
        if (unproven.size() * 100 > faults.size() * evidence.settings().voidPercent()) {
            reasons.add(
                    "%d of %d faults have no proof that they had an effect: %s"
                            .formatted(unproven.size(), faults.size(), unproven));
        }
    }

    private static void checkLeaders(Evidence evidence, List<String> reasons) {
        boolean aimed =
                evidence.history().faults().stream()
                        .anyMatch(
                                fault ->
                                        evidence.settings().kinds().leaders().contains(fault.kind())
                                                && fault.targets()
                                                        .contains(fault.began().leader()));
        Set<Long> terms = new TreeSet<>();
        evidence.history()
                .all(NodeSeen.class)
                .filter(seen -> seen.role().equals("LEADER"))
                .forEach(seen -> terms.add(seen.term()));
        if (aimed && terms.size() < 2) {
            reasons.add("faults were aimed at the leader, and it never changed");
        }
        if (evidence.settings().steadyLeader()
                && Disruptions.of(evidence.history()).excusedElections() > 0) {
            reasons.add("the leader had to stay, but changed on a stalled or overloaded machine");
        }
    }

    // -- a complete log

    private static void checkLedger(Evidence evidence, List<String> reasons) {
        if (evidence.ledger().entries() == 0) {
            reasons.add("there is no journal");
        }
        long seen =
                evidence.history()
                        .all(NodeSeen.class)
                        .mapToLong(NodeSeen::appliedIndex)
                        .max()
                        .orElse(0);
        if (seen > evidence.ledger().lastIndex()) {
            reasons.add(
                    "a node had applied index %d, but the journals end at %d"
                            .formatted(seen, evidence.ledger().lastIndex()));
        }
        long unknown =
                evidence.history()
                        .all(NodeSeen.class)
                        .mapToLong(NodeSeen::appliedIndex)
                        .distinct()
                        .filter(index -> evidence.ledger().digestAt(index).isEmpty())
                        .count();
        if (unknown > 0) {
            reasons.add("%d indexes that nodes had applied are in no journal".formatted(unknown));
        }
    }
}
