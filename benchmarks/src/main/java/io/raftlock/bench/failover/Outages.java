package io.raftlock.bench.failover;

import io.raftlock.bench.load.Median;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The runs of one system with one fault; at least one. */
final class Outages {
    private final Fault fault;
    private final Contender contender;
    private final List<Outage> runs = new ArrayList<>();

    Outages(Fault fault, Contender contender) {
        this.fault = fault;
        this.contender = contender;
    }

    void add(Outage outage) {
        runs.add(outage);
    }

    Contender contender() {
        return contender;
    }

    /** Returns the length of each outage, in ascending order. */
    List<Double> seconds() {
        return runs.stream().map(Outage::seconds).sorted().toList();
    }

    private double median() {
        return Median.of(runs.stream().mapToDouble(Outage::seconds).sorted().toArray());
    }

    static List<String> head() {
        return List.of(
                "leader",
                "system",
                "runs",
                "best",
                "median",
                "nine of ten",
                "worst",
                "raft-lock's median / this one",
                "sessions lost");
    }

    /**
     * Returns the row of the table below {@link #head}.
     *
     * @param own the runs of raft-lock with the same fault
     */
    List<String> row(Optional<Outages> own) {
        List<Double> sorted = seconds();
        int count = sorted.size();
        return List.of(
                fault.label(),
                contender.label(),
                Integer.toString(count),
                text(sorted.get(0)),
                text(median()),
                text(sorted.get(count - 1 - count / 10)),
                text(sorted.get(count - 1)),
                own.map(ours -> text(ours.median() / median())).orElse("-"),
                Integer.toString(runs.stream().mapToInt(Outage::sessionsLost).sum()));
    }

    static String csvHead() {
        return "fault,system,seconds";
    }

    /** Returns a line for each run, in the order of the runs. */
    List<String> csv() {
        return runs.stream()
                .map(
                        each ->
                                String.format(
                                        Locale.ROOT,
                                        "%s,%s,%.3f",
                                        fault,
                                        contender.id(),
                                        each.seconds()))
                .toList();
    }

    private static String text(double figure) {
        return String.format(Locale.ROOT, "%.2f", figure);
    }
}
