package io.raftlock.bench.plot;

import io.raftlock.bench.load.Median;
import io.raftlock.harness.plot.Svg;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/** Groups of labelled rows as an SVG file, on linear scales that begin at 0. */
public final class Chart {
    private static final int WIDTH = 900;
    private static final int LEFT = 220;
    private static final int LENGTH = 600;
    private static final int ROW = 20;
    private static final int GAP = 14;
    private static final int MOST_TICKS = 10;
    private static final String STYLES =
            """
            svg { font: 12px sans-serif; }
            .title { font-size: 16px; }
            .heading { font-weight: bold; }
            .tick { text-anchor: middle; }
            .own { fill: #1f6feb; }
            .other { fill: #9aa4af; }
            circle { fill-opacity: 0.5; }
            .grid { stroke: #d8dee4; }
            .median { stroke: #1f2328; }
            """;

    /**
     * One row.
     *
     * @param figures in ascending order, at least one
     */
    public record Row(String label, List<Double> figures, boolean isOwn) {
        public Row {
            figures = List.copyOf(figures);
        }

        private DoubleStream values() {
            return figures.stream().mapToDouble(Double::doubleValue);
        }

        private double median() {
            return Median.of(values().toArray());
        }

        private String style() {
            return isOwn ? "own" : "other";
        }
    }

    /** Rows that are compared with each other. */
    public record Group(String title, List<Row> rows) {
        public Group {
            rows = List.copyOf(rows);
        }

        private double most() {
            return rows.stream().flatMapToDouble(Row::values).max().orElse(0);
        }
    }

    private final Svg svg = new Svg();
    private int y = 40;

    private Chart(String title) {
        svg.styleSheet(STYLES);
        svg.text("title", 10, 24, title);
    }

    /** Draws a bar for the median of each row. Each group has a scale of its own. */
    public static String bars(String title, List<Group> groups) {
        Chart chart = new Chart(title);
        groups.forEach(chart::drawBars);
        return chart.svg.markup(WIDTH, chart.y);
    }

    /** Draws a dot for each figure and a stroke at each median. All groups share one scale. */
    public static String dots(String title, List<Group> groups) {
        double most = groups.stream().mapToDouble(Group::most).max().orElse(0);
        double step = tickStep(most);
        Chart chart = new Chart(title);
        groups.forEach(group -> chart.drawDots(group, step, Math.max(1, Math.ceil(most / step))));
        return chart.svg.markup(WIDTH, chart.y);
    }

    static double tickStep(double most) {
        return Svg.roundUp(Math.max(most, 1e-9) / MOST_TICKS);
    }

    private void drawBars(Group group) {
        label("heading", 10, group.title());
        for (Row row : group.rows()) {
            label("", 20, row.label());
            double length = row.median() > 0 ? row.median() / group.most() * LENGTH : 0;
            svg.rectangle(row.style(), LEFT, y - 12, Math.max(1, length), 15, "");
            svg.text("", LEFT + length + 6, y, format("%,.0f", row.median()));
        }
        y += GAP;
    }

    private void drawDots(Group group, double step, double steps) {
        double scale = LENGTH / (step * steps);
        label("heading", 10, group.title());
        int bottom = y + ROW * group.rows().size() + GAP / 2;
        for (int i = 0; i <= steps; i++) {
            double tick = i * step;
            double x = LEFT + tick * scale;
            svg.verticalLine("grid", x, y + GAP / 2, bottom, "");
            svg.text(
                    "tick",
                    x,
                    bottom + GAP,
                    new BigDecimal(format("%.3g", tick)).stripTrailingZeros().toPlainString());
        }
        for (Row row : group.rows()) {
            label("", 20, row.label());
            row.values().forEach(value -> svg.dot(row.style(), LEFT + value * scale, y - 4));
            svg.verticalLine("median", LEFT + row.median() * scale, y - 12, y + 4, "");
            svg.text("", LEFT + LENGTH + 20, y, format("%.2f", row.median()));
        }
        y = bottom + 2 * GAP;
    }

    /** Begins the next line. */
    private void label(String style, int x, String text) {
        y += ROW;
        svg.text(style, x, y, text);
    }

    private static String format(String pattern, double figure) {
        return String.format(Locale.ROOT, pattern, figure);
    }
}
