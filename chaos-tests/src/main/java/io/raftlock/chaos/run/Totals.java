package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.Evidence;
import io.raftlock.chaos.checker.HistoryComparison;
import io.raftlock.chaos.checker.InheritedGrants;
import io.raftlock.chaos.checker.KeyContention;
import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedForce;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How much one run or several have tested.
 *
 * @param time from the start of the nodes to their stop
 * @param faultTime the part of it in which faults were injected
 * @param faults numbers of the faults with a proven effect, by their kind
 * @param counts numbers of calls and events, by what they count
 */
public record Totals(
        Duration time, Duration faultTime, Map<String, Long> faults, Map<String, Long> counts) {

    static final Totals NONE = new Totals(Duration.ZERO, Duration.ZERO, Map.of(), Map.of());

    public Totals {
        faults = Collections.unmodifiableMap(new TreeMap<>(faults));
        counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
    }

    static Totals of(Evidence evidence) {
        RunHistory history = evidence.history();
        long endNanos = history.endNanos();
        return new Totals(
                Duration.ofNanos(endNanos - history.beganNanos(Phase.START).orElse(endNanos)),
                Duration.ofNanos(
                        history.beganNanos(Phase.RECOVERY).orElse(endNanos)
                                - history.beganNanos(Phase.FAULTS).orElse(endNanos)),
                history.faults().stream()
                        .filter(fault -> !fault.proof().isEmpty())
                        .collect(Collectors.groupingBy(FaultInterval::kind, Collectors.counting())),
                counts(evidence));
    }

    private static Map<String, Long> counts(Evidence evidence) {
        RunHistory history = evidence.history();
        KeyContention contention = KeyContention.of(evidence);
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("operations", (long) history.operations().size());
        counts.put("log entries", evidence.ledger().entries());
        counts.put(
                "grants ahead of the log when their leader failed",
                InheritedGrants.count(evidence));
        counts.put(
                "Redis commands",
                history.operations().stream().filter(Operation::isOfRedis).count());
        counts.put("Redis acquires blocked by a Java client", contention.redisBlocked());
        counts.put("Java acquires blocked by a key", contention.javaBlocked());
        counts.put("HTTP calls", history.operations().stream().filter(history::isOverHttp).count());
        counts.put(
                "minimum holds",
                evidence.ledger().holds().values().stream()
                        .flatMap(List::stream)
                        .filter(hold -> hold.claim().lock().terms().minHoldMillis() > 0)
                        .count());
        List<LoggedForce> forces = evidence.ledger().forces();
        long withGrace = forces.stream().filter(force -> force.graceMillis() > 0).count();
        counts.put("forced releases with grace", withGrace);
        counts.put("forced releases without grace", forces.size() - withGrace);
        counts.put(
                "holds that the cluster ended by force",
                evidence.ledger().holds().values().stream()
                        .flatMap(List::stream)
                        .filter(hold -> hold.how() == EndReason.FORCED)
                        .count());
        counts.put("requests under a quota", evidence.ledger().quotas().decisions());
        counts.put("quota refusals", evidence.ledger().quotas().refusals());
        counts.put("runs with TLS and users", history.isSecured() ? 1L : 0L);
        counts.put(
                "authenticated sessions",
                evidence.ledger().sessions().values().stream()
                        .filter(evidence.ledger()::hasUser)
                        .count());
        HistoryComparison.Counts compared = HistoryComparison.count(evidence);
        counts.put("lock history records", compared.records());
        counts.put("lost locks among them", compared.losses());
        counts.put("lost locks in a gap of one node's history", compared.lossesInGaps());
        counts.put("lost locks in gaps of all nodes", compared.lossesOnNoNode());
        return counts;
    }

    Totals plus(Totals other) {
        return new Totals(
                time.plus(other.time),
                faultTime.plus(other.faultTime),
                sum(faults, other.faults),
                sum(counts, other.counts));
    }

    private static Map<String, Long> sum(Map<String, Long> one, Map<String, Long> other) {
        Map<String, Long> sum = new LinkedHashMap<>(one);
        other.forEach((what, count) -> sum.merge(what, count, Long::sum));
        return sum;
    }

    @Override
    public String toString() {
        return "ran for %s, %s of it with faults\n  %,d faults with a proven effect: %s\n  checked: %s"
                .formatted(
                        text(time),
                        text(faultTime),
                        faults.values().stream().mapToLong(Long::longValue).sum(),
                        text(faults),
                        text(counts));
    }

    private static String text(Duration time) {
        return "%d:%02d:%02d".formatted(time.toHours(), time.toMinutesPart(), time.toSecondsPart());
    }

    private static String text(Map<String, Long> numbers) {
        return numbers.entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .map(each -> "%,d %s".formatted(each.getValue(), each.getKey()))
                .collect(Collectors.joining(", "));
    }
}
