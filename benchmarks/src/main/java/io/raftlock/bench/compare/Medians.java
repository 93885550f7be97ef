package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.Median;
import io.raftlock.bench.peer.PeerSystem;

import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The medians of the rates of all repeats, for each system and cell. */
record Medians(List<Row> rows) {
    Medians {
        rows = List.copyOf(rows);
    }

    /** Returns the median; empty if the system has no such cell. */
    OptionalDouble rate(PeerSystem system, Cell cell) {
        return median(of(system, cell).mapToDouble(Row::cyclesPerSecond));
    }

    /**
     * Returns how many times the rate of the other the rate of one is: the median of what it is in
     * each repeat, for rates of different repeats are of different minutes. Empty if there is no
     * repeat with both.
     */
    OptionalDouble ratio(PeerSystem one, PeerSystem other, Cell cell) {
        return median(
                of(one, cell)
                        .flatMapToDouble(
                                own ->
                                        of(other, cell)
                                                .filter(row -> row.repeat() == own.repeat())
                                                .mapToDouble(
                                                        row ->
                                                                own.cyclesPerSecond()
                                                                        / row.cyclesPerSecond())));
    }

    /**
     * Returns the median of the longest wait of each repeat; empty if the system has no such cell.
     */
    OptionalDouble longestWaitMicros(PeerSystem system, Cell cell) {
        return median(of(system, cell).mapToDouble(row -> row.latencies().longestWaitMicros()));
    }

    private Stream<Row> of(PeerSystem system, Cell cell) {
        return rows.stream()
                .filter(row -> row.system() == system)
                .filter(row -> row.cell().equals(cell));
    }

    private static OptionalDouble median(DoubleStream figures) {
        double[] sorted = figures.sorted().toArray();
        return sorted.length == 0 ? OptionalDouble.empty() : OptionalDouble.of(Median.of(sorted));
    }
}
