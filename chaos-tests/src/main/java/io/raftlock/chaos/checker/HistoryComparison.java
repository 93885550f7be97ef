package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.HoldEnds.End;
import io.raftlock.chaos.history.Event.HistoryRead;
import io.raftlock.chaos.history.Event.PastHold;
import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Outcome;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the lock history that each node reported with the ledger. Used once, by one thread. */
public final class HistoryComparison {
    private static final Set<HistoryGap.Kind> MAY_HIDE_LOSSES =
            Set.of(
                    HistoryGap.Kind.NOT_RECORDED,
                    HistoryGap.Kind.DELETED_LOST,
                    HistoryGap.Kind.DELETED_OFTEN_LOST);

    private final Evidence evidence;
    private final Consumer<String> problems;
    private final Map<End, List<Set<Outcome>>> logged;
    private final Set<End> foundLosses = new HashSet<>();
    private final Set<End> hiddenLosses = new HashSet<>();
    private long records;
    private long losses;
    private long lossesInGaps;

    /**
     * What was compared. All but the last are sums over the nodes.
     *
     * @param losses among the records
     * @param lossesInGaps that a node lacks, within a gap that it reports
     * @param lossesOnNoNode that every node lacks
     */
    public record Counts(long records, long losses, long lossesInGaps, long lossesOnNoNode) {
        @Override
        public String toString() {
            return "%,d records with %,d losses compared; %,d losses in a node's gaps, %,d on no node"
                    .formatted(records, losses, lossesInGaps, lossesOnNoNode);
        }
    }

    private HistoryComparison(Evidence evidence, Consumer<String> problems) {
        this.evidence = evidence;
        this.problems = problems;
        logged = new HoldEnds(evidence.ledger()).outcomes();
    }

    public static Counts count(Evidence evidence) {
        return run(evidence, problem -> {});
    }

    static Counts run(Evidence evidence, Consumer<String> problems) {
        HistoryComparison all = new HistoryComparison(evidence, problems);
        evidence.history()
                .all(HistoryRead.class)
                .collect(
                        Collectors.groupingBy(HistoryRead::node, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(all::compare);
        all.hiddenLosses.removeAll(all.foundLosses);
        return new Counts(all.records, all.losses, all.lossesInGaps, all.hiddenLosses.size());
    }

    private void compare(List<HistoryRead> pages) {
        Set<HoldRecord.Id> ids = new HashSet<>();
        Map<End, List<Set<Outcome>>> unmatched = new HashMap<>();
        for (HistoryRead page : pages) {
            for (PastHold hold : page.holds()) {
                records++;
                End end = End.of(hold);
                List<Set<Outcome>> left =
                        unmatched.computeIfAbsent(
                                end, any -> new ArrayList<>(logged.getOrDefault(end, List.of())));
                if (!logged.containsKey(end)) {
                    report(page, hold, "the log has no such hold");
                } else if (!ids.add(hold.id()) || left.isEmpty()) {
                    report(page, hold, "it has that hold or that id twice");
                } else {
                    match(page, hold, left);
                }
                checkTimes(page, hold);
            }
        }
        findMissing(pages, unmatched);
    }

    private void match(HistoryRead page, PastHold hold, List<Set<Outcome>> left) {
        Optional<Set<Outcome>> same =
                left.stream()
                        .filter(possible -> possible.contains(hold.outcome()))
                        .min(Comparator.comparingInt(Set::size));
        if (same.isEmpty()) {
            report(page, hold, "the log has the outcome " + left.get(0));
        } else if (hold.outcome().isLoss()) {
            losses++;
            foundLosses.add(End.of(hold));
        }
        left.remove(same.orElse(left.get(0)));
    }

    private void checkTimes(HistoryRead page, PastHold hold) {
        long runMillis =
                TimeUnit.NANOSECONDS.toMillis(page.atNanos() - evidence.history().startNanos());
        if (!hold.estimated()
                && !Stream.of(hold.beganMillis(), hold.endedMillis())
                        .allMatch(time -> isWithin(page.epochMillis() - time, runMillis))) {
            report(page, hold, "its exact times are not within the run");
        }
    }

    private boolean isWithin(long agoMillis, long runMillis) {
        return Stream.concat(Stream.of(0), evidence.settings().clockShiftsMillis().stream())
                .anyMatch(shift -> agoMillis + shift >= 0 && agoMillis + shift <= runMillis);
    }

    private void findMissing(List<HistoryRead> pages, Map<End, List<Set<Outcome>>> unmatched) {
        HistoryRead first = pages.get(0);
        List<HistoryGap> gaps =
                pages.stream()
                        .flatMap(page -> page.gaps().stream())
                        .filter(gap -> MAY_HIDE_LOSSES.contains(gap.kind()))
                        .distinct()
                        .toList();
        logged.forEach(
                (end, all) -> {
                    for (Set<Outcome> possible : unmatched.getOrDefault(end, all)) {
                        if (end.position() <= first.position()
                                && possible.stream().allMatch(Outcome::isLoss)) {
                            missing(first.node(), end, gaps);
                        }
                    }
                });
    }

    private void missing(String node, End loss, List<HistoryGap> gaps) {
        long at = loss.position();
        if (gaps.stream().anyMatch(gap -> gap.afterPosition() < at && at <= gap.lastPosition())) {
            lossesInGaps++;
            hiddenLosses.add(loss);
        } else {
            problems.accept("%s lacks the loss %s, and reports no gap there".formatted(node, loss));
        }
    }

    private void report(HistoryRead page, PastHold hold, String objection) {
        problems.accept("%s has %s, but %s".formatted(page.node(), hold, objection));
    }
}
