package io.raftlock.chaos.report;

import io.raftlock.chaos.checker.Violation;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.schedule.FaultKind;
import io.raftlock.harness.plot.Svg;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Draws a run as SVG, with phases, faults, latencies, rates and nodes below each other on one time
 * axis. Colours come from the classes in {@code report.css}.
 */
final class Plot {
    static final int LEFT = 90;
    static final int WIDTH = 1_600;

    private static final int LENGTH = WIDTH - LEFT - 20;
    private static final int ROW_HEIGHT = 20;
    private static final int BAR_HEIGHT = ROW_HEIGHT - 3;
    private static final int TEXT_BASE = 13;
    private static final int GAP = 20;
    private static final int MOST_FAULT_ROWS = 10;

    /** Width of a character of the monospaced font in the style sheet. */
    private static final double CHARACTER_WIDTH = 7.3;

    private static final int LATENCY_HEIGHT = 420;
    private static final int OK_HEIGHT = 160;
    private static final int OTHER_HEIGHT = 70;

    /** Points of a latency panel are this far apart at least. Those in between would be hidden. */
    private static final int POINT = 2;

    private static final int MOST_FINDINGS = 200;
    private static final int MOST_BUCKETS = 500;
    private static final double LEAST_BUCKET_NANOS = 250e6;
    private static final int TICKS = 12;
    private static final List<String> UNITS = List.of("ns", "µs", "ms", "s");

    private final RunHistory history;
    private final TimeAxis time;
    private final Svg svg = new Svg();
    private int top;

    private Plot(RunHistory history) {
        this.history = history;
        time = new TimeAxis(history.startNanos(), history.endNanos());
    }

    /** Returns the picture, with a red line at each finding that has a time. */
    static String of(RunHistory history, List<Violation> findings) {
        return new Plot(history).draw(findings);
    }

    private String draw(List<Violation> findings) {
        phases();
        faults();
        int panels = top;
        latencies();
        rates(Result.OK, OK_HEIGHT);
        rates(Result.FAIL, OTHER_HEIGHT);
        rates(Result.INFO, OTHER_HEIGHT);
        List<NodeState> nodes = NodeState.of(history.events(), time.toNanos());
        int nodesTop = top;
        nodes(nodes);
        history.all(Event.PhaseBegan.class)
                .forEach(phase -> line("phase", phase.atNanos(), 0, "" + phase.phase()));
        leaderChanges(nodes, panels);
        findings.stream()
                .filter(Violation::hasTime)
                .limit(MOST_FINDINGS)
                .forEach(finding -> line("finding", finding.atNanos(), 0, finding.what()));
        ticks();
        Svg picture = new Svg();
        for (FaultInterval fault : history.faults()) {
            bar(picture, "behind " + category(fault), fault, panels, nodesTop - panels - GAP);
        }
        picture.add(svg);
        return picture.markup(WIDTH, top + ROW_HEIGHT);
    }

    private double x(long atNanos) {
        return LEFT + time.position(atNanos, LENGTH);
    }

    private static String category(FaultInterval fault) {
        return FaultKind.valueOf(fault.kind()).category().label();
    }

    private void phases() {
        List<Event.PhaseBegan> phases = history.all(Event.PhaseBegan.class).toList();
        for (int i = 0; i < phases.size(); i++) {
            double from = x(phases.get(i).atNanos());
            double to = i + 1 < phases.size() ? x(phases.get(i + 1).atNanos()) : LEFT + LENGTH;
            String name = phases.get(i).phase().name();
            if (name.length() * CHARACTER_WIDTH < to - from) {
                svg.text("", from + 4, TEXT_BASE, name);
            }
        }
        top += ROW_HEIGHT;
    }

    /** Puts faults into rows, so that none hides another one. Omits labels that do not fit. */
    private void faults() {
        double[] freeFrom = new double[MOST_FAULT_ROWS];
        int rows = 0;
        for (FaultInterval fault : history.faults()) {
            String label = fault.kind() + " " + fault.began().targets();
            double from = x(fault.beganNanos());
            double labelWidth = label.length() * CHARACTER_WIDTH + 4;
            double labelFrom = Math.min(from, LEFT + LENGTH - labelWidth);
            int row = 0;
            while (row < MOST_FAULT_ROWS - 1 && freeFrom[row] > labelFrom) {
                row++;
            }
            int y = top + row * ROW_HEIGHT;
            bar(svg, category(fault), fault, y, BAR_HEIGHT);
            if (freeFrom[row] <= labelFrom) {
                svg.text("", labelFrom + 2, y + TEXT_BASE, label);
                freeFrom[row] = Math.max(x(fault.endedNanos()), labelFrom + labelWidth) + 2;
            }
            rows = Math.max(rows, row + 1);
        }
        top += rows * ROW_HEIGHT + GAP;
    }

    /**
     * Draws a point for each acquire: when it began, and how long it took on a logarithmic axis.
     */
    private void latencies() {
        List<Operation> acquires =
                history.operations().stream().filter(Operation::isAcquire).toList();
        double[] powers = acquires.stream().mapToDouble(this::power).sorted().toArray();
        int low = powers.length == 0 ? 6 : (int) Math.floor(powers[0]);
        int high =
                powers.length == 0
                        ? 9
                        : Math.max(low + 1, (int) Math.ceil(powers[powers.length - 1]));
        int bottom = top + LATENCY_HEIGHT;
        double perPower = (double) LATENCY_HEIGHT / (high - low);
        for (int power = low; power <= high; power++) {
            int unit = Math.min(UNITS.size() - 1, power / 3);
            long number = Math.round(Math.pow(10, power - 3 * unit));
            scale(bottom - (power - low) * perPower, number + " " + UNITS.get(unit));
        }
        // Unknown outcomes are rare and drawn last, so that no other point hides them.
        for (Result result : Result.values()) {
            String points =
                    acquires.stream()
                            .filter(call -> call.result() == result)
                            .map(
                                    call ->
                                            point(
                                                    x(call.invoked().atNanos()),
                                                    bottom - (power(call) - low) * perPower))
                            .distinct()
                            .collect(Collectors.joining());
            svg.path("points " + style(result), points);
        }
        svg.text("", LEFT + 6.0, top + TEXT_BASE, "time to acquire a lock, by when the call began");
        top = bottom + GAP;
    }

    private double power(Operation call) {
        return Math.log10((double) Math.max(1_000, call.lastedNanos(time.toNanos())));
    }

    private static String point(double x, double y) {
        return "M" + Math.round(x / POINT) * POINT + " " + Math.round(y / POINT) * POINT + "h0";
    }

    private static String style(Result result) {
        return result.name().toLowerCase(Locale.ROOT);
    }

    /** Draws how many calls a second returned with a result. */
    private void rates(Result result, int height) {
        double bucketNanos = Math.max(LEAST_BUCKET_NANOS, time.seconds() * 1e9 / MOST_BUCKETS);
        long[] counts = new long[(int) (time.seconds() * 1e9 / bucketNanos) + 1];
        for (Operation call : history.operations()) {
            if (call.returned() != null && call.result() == result) {
                counts[(int) ((call.returned().atNanos() - time.fromNanos()) / bucketNanos)]++;
            }
        }
        double perSecond = 1e9 / bucketNanos;
        double highest =
                Svg.roundUp(Math.max(1, Arrays.stream(counts).max().orElse(0) * perSecond));
        int bottom = top + height;
        StringBuilder area = new StringBuilder("M" + LEFT + " " + bottom);
        for (int i = 0; i < counts.length; i++) {
            long y = Math.round(bottom - counts[i] * perSecond / highest * height);
            double right = x(time.fromNanos() + (long) ((i + 1) * bucketNanos));
            area.append("V" + y + "H" + Math.round(right));
        }
        scale(top, "" + Math.round(highest));
        scale(bottom, "0");
        svg.path(style(result), area.append("V" + bottom + "Z"));
        svg.text("", LEFT + 6.0, top + TEXT_BASE, result + " answers a second");
        top = bottom + GAP;
    }

    private void scale(double y, String label) {
        svg.path("grid", "M" + LEFT + " " + Math.round(y) + "h" + LENGTH);
        svg.text("end", LEFT - 8.0, y + 4, label);
    }

    /** Draws a row for each node, with thin bars for the faults that target it. */
    private void nodes(List<NodeState> states) {
        for (String node : states.stream().map(NodeState::node).distinct().sorted().toList()) {
            svg.text("end", LEFT - 8.0, top + TEXT_BASE, node);
            for (NodeState state : states) {
                if (state.node().equals(node)) {
                    state(state);
                }
            }
            history.faults().stream()
                    .filter(fault -> fault.targets().contains(node))
                    .forEach(fault -> bar(svg, category(fault), fault, top + BAR_HEIGHT, 3));
            top += ROW_HEIGHT + 4;
        }
    }

    private void state(NodeState state) {
        String term = "term " + state.term();
        String style =
                state.term() == NodeState.DOWN
                        ? "down"
                        : state.term() == NodeState.UP ? "up" : "leads";
        String what = style.equals("leads") ? "leads " + term : style;
        double from = x(state.fromNanos());
        double width = x(state.toNanos()) - from;
        svg.rectangle(style, from, top, width, BAR_HEIGHT, state.node() + " " + what);
        if (style.equals("leads") && term.length() * CHARACTER_WIDTH < width) {
            svg.text("white", from + 3, top + TEXT_BASE, term);
        }
    }

    private void leaderChanges(List<NodeState> states, int from) {
        long latest = 0;
        List<NodeState> inOrder =
                states.stream().sorted(Comparator.comparingLong(NodeState::fromNanos)).toList();
        for (NodeState state : inOrder) {
            if (state.term() > latest) {
                latest = state.term();
                String what = "%s leads term %d".formatted(state.node(), latest);
                line("leader-change", state.fromNanos(), from, what);
            }
        }
    }

    private void ticks() {
        double step = Svg.roundUp(Math.max(0.01, time.seconds() / TICKS));
        for (int i = 0; i * step <= time.seconds(); i++) {
            double x = x(time.fromNanos() + (long) (i * step * 1e9));
            String seconds = step < 1 ? "" + (float) (i * step) : "" + Math.round(i * step);
            svg.text("middle", x, top + TEXT_BASE, seconds + " s");
        }
    }

    private void bar(Svg to, String style, FaultInterval fault, int y, int height) {
        double from = x(fault.beganNanos());
        double width = Math.max(2, x(fault.endedNanos()) - from);
        to.rectangle(style, from, y, width, height, fault + ": " + fault.proof());
    }

    /** Draws a vertical line down to the last node. */
    private void line(String style, long atNanos, int from, String title) {
        svg.verticalLine("line " + style, x(atNanos), from, top, title);
    }
}
