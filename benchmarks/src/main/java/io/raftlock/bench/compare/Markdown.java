package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.Cell.Mode;
import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.peer.PeerSystem;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Tables of median rates and of times, with a row for each system, and what is missing in them. */
final class Markdown {
    private static final double MICROS_PER_MILLI = 1e3;
    private static final double SMALL = 0.1;

    /** Stands where a system cannot do what a column is about. */
    private static final String NOTHING = "-";

    private final Medians medians;
    private final List<Pooled> times;
    private final List<Missing> missing;
    private final List<PeerSystem> systems;
    private final List<Cell> cells;

    Markdown(Figures figures, List<PeerSystem> systems, List<Cell> cells) {
        this.medians = new Medians(figures.rows());
        this.times = figures.times();
        this.missing = figures.missing();
        this.systems = List.copyOf(systems);
        this.cells = List.copyOf(cells);
    }

    /** Returns all tables for which there are cells. */
    String text() {
        StringBuilder text = new StringBuilder();
        table(text, "Cycles a second, locks of their own, blocking", rates(Mode.BLOCKING));
        table(
                text,
                "Acquire in ms, locks of their own, blocking: median / 99 %",
                times(Mode.BLOCKING, each -> each.acquire().p50(), each -> each.acquire().p99()));
        table(
                text,
                "Operations a second, locks of their own: nine renewals, then a release and an acquire",
                rates(Mode.RENEW));
        table(
                text,
                "Renewal in ms: median / 99 %",
                times(Mode.RENEW, each -> each.renewal().p50(), each -> each.renewal().p99()));
        table(text, "Cycles a second, locks of their own, asynchronous", rates(Mode.ASYNC));
        table(text, "Cycles a second, a process for each caller", rates(Mode.PROCS));
        table(
                text,
                "Acquire in ms, a process for each caller: median / 99 %",
                times(Mode.PROCS, each -> each.acquire().p50(), each -> each.acquire().p99()));
        table(
                text,
                "One lock: cycles a second, and the longest wait of any thread in ms (median of the repeats / worst)",
                Stream.concat(rates(Mode.HOT).stream(), longestWaits().stream()).toList());
        table(
                text,
                "Release to next owner in ms, one lock: median / 99 %",
                times(Mode.HOT, each -> each.handOff().p50(), each -> each.handOff().p99()));
        table(
                text,
                "Acquire in ms from when it was due, fixed rates: median / 99.9 %",
                times(Mode.OPEN, each -> each.acquire().p50(), each -> each.acquire().p999()));
        table(text, "Cycles a second, fixed rates", rates(Mode.OPEN));
        table(
                text,
                "Opt-in: how many times the rate of each system an option reaches",
                optInRatios());
        if (!missing.isEmpty()) {
            text.append("### Missing\n\n");
            Missing.sentences(missing).forEach(each -> text.append("- ").append(each).append('\n'));
            text.append('\n');
        }
        return text.toString();
    }

    /** One column of a table. */
    private record Column(String head, List<String> texts) {}

    private List<Column> rates(Mode mode) {
        return columns(
                mode,
                (system, cell) -> {
                    OptionalDouble rate = medians.rate(system, cell);
                    if (rate.isEmpty()) {
                        return none(system, cell);
                    }
                    String text = String.format(Locale.ROOT, "%,.0f", rate.getAsDouble());
                    OptionalDouble ratio = medians.ratio(PeerSystem.RAFT_LOCK, system, cell);
                    return system.base() == PeerSystem.RAFT_LOCK || ratio.isEmpty()
                            ? text
                            : text + factor(ratio.getAsDouble());
                });
    }

    private List<Column> longestWaits() {
        return cellsOf(Mode.HOT)
                .map(cell -> column("longest wait, " + name(cell), cell, this::longestWait))
                .toList();
    }

    private String longestWait(PeerSystem system, Cell cell) {
        OptionalDouble median = medians.longestWaitMicros(system, cell);
        return pooled(system, cell)
                .filter(all -> median.isPresent())
                .map(
                        all ->
                                String.format(
                                        Locale.ROOT,
                                        "%,.0f / %,.0f",
                                        median.orElseThrow() / MICROS_PER_MILLI,
                                        all.longestWaitMicros() / MICROS_PER_MILLI))
                .orElseGet(() -> none(system, cell));
    }

    private List<Column> optInRatios() {
        List<Column> columns = new ArrayList<>();
        for (PeerSystem option : systems) {
            for (Cell cell : cells) {
                if (option.isOptIn() && medians.rate(option, cell).isPresent()) {
                    columns.add(
                            column(
                                    option.label() + ", " + cell,
                                    cell,
                                    (other, same) -> ratio(option, other, same)));
                }
            }
        }
        return columns;
    }

    private String ratio(PeerSystem option, PeerSystem other, Cell cell) {
        OptionalDouble ratio = medians.ratio(option, other, cell);
        return other.isOptIn() || ratio.isEmpty()
                ? NOTHING
                : String.format(Locale.ROOT, "%.2f", ratio.getAsDouble());
    }

    /** With two digits if one would be none. */
    private static String factor(double ratio) {
        return String.format(Locale.ROOT, ratio < SMALL ? " (%.2f x)" : " (%.1f x)", ratio);
    }

    private List<Column> times(
            Mode mode, ToDoubleFunction<Latencies> low, ToDoubleFunction<Latencies> high) {
        return columns(
                mode,
                (system, cell) ->
                        pooled(system, cell)
                                .map(
                                        each ->
                                                String.format(
                                                        Locale.ROOT,
                                                        "%.2f / %.2f",
                                                        low.applyAsDouble(each) / MICROS_PER_MILLI,
                                                        high.applyAsDouble(each)
                                                                / MICROS_PER_MILLI))
                                .orElseGet(() -> none(system, cell)));
    }

    private Optional<Latencies> pooled(PeerSystem system, Cell cell) {
        return times.stream()
                .filter(each -> each.system() == system && each.cell().equals(cell))
                .map(Pooled::latencies)
                .findAny();
    }

    private String none(PeerSystem system, Cell cell) {
        return missing.stream()
                        .anyMatch(each -> each.system() == system && each.cell().equals(cell))
                ? "missing"
                : NOTHING;
    }

    private interface Entry {
        String of(PeerSystem system, Cell cell);
    }

    private List<Column> columns(Mode mode, Entry entry) {
        return cellsOf(mode).map(cell -> column(name(cell), cell, entry)).toList();
    }

    private Stream<Cell> cellsOf(Mode mode) {
        return cells.stream().filter(cell -> cell.mode() == mode);
    }

    private Column column(String head, Cell cell, Entry entry) {
        return new Column(head, systems.stream().map(each -> entry.of(each, cell)).toList());
    }

    private void table(StringBuilder text, String title, List<Column> columns) {
        if (columns.isEmpty()) {
            return;
        }
        List<String> head = new ArrayList<>(List.of("system"));
        columns.forEach(column -> head.add(column.head()));
        MarkdownTable table = new MarkdownTable(head);
        for (int i = 0; i < systems.size(); i++) {
            List<String> line = new ArrayList<>(List.of(systems.get(i).label()));
            for (Column column : columns) {
                line.add(column.texts().get(i));
            }
            if (line.stream().skip(1).anyMatch(each -> !each.equals(NOTHING))) {
                table.row(line);
            }
        }
        text.append("### ").append(title).append("\n\n").append(table.text()).append('\n');
    }

    private static String name(Cell cell) {
        return cell.mode() == Mode.OPEN
                ? cell.perSecond() + "/s"
                : Integer.toString(cell.callers());
    }
}
