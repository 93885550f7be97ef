package io.raftlock.bench.age;

import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.harness.plot.Svg;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The samples of a run, as a verdict, a table and a plot. Owned by one thread. */
final class AgeReport {
    private static final int PANEL_WIDTH = 450;
    private static final int PANEL_HEIGHT = 200;
    private static final int PLOT_WIDTH = 330;
    private static final int PLOT_HEIGHT = 140;
    private static final String STYLES =
            """
            svg { font: 12px sans-serif; }
            text { fill: currentColor; }
            path { fill: none; stroke: currentColor; stroke-width: 1.5; }
            .heading { font-weight: bold; }
            .tick { text-anchor: end; }
            .grid { color: #d8dee4; stroke-width: 1; }
            .n1 { color: #0072b2; }
            .n2 { color: #009e73; }
            .n3 { color: #56b4e9; }
            .Java { color: #d55e00; }
            .HTTP { color: #7b3294; }
            .Redis { color: #555555; }
            """;

    private final Map<Gauge, Map<String, Series>> series = new EnumMap<>(Gauge.class);

    void add(Gauge gauge, String subject, double value) {
        series.computeIfAbsent(gauge, any -> new LinkedHashMap<>())
                .computeIfAbsent(subject, any -> new Series(gauge, subject, new ArrayList<>()))
                .samples()
                .add(value);
    }

    private List<Series> all() {
        return series.values().stream().flatMap(each -> each.values().stream()).toList();
    }

    boolean isWithinBounds() {
        return all().stream().allMatch(Series::isWithinBounds);
    }

    String table() {
        MarkdownTable table =
                new MarkdownTable(
                        List.of(
                                "measurement",
                                "of",
                                "at the end",
                                "highest",
                                "ceiling",
                                "growth",
                                "allowed",
                                "verdict"));
        for (Series each : all()) {
            table.row(
                    List.of(
                            each.gauge().title,
                            each.subject(),
                            text(each.end()),
                            text(each.max()),
                            text(each.gauge().ceiling),
                            text(each.growth()),
                            text(each.gauge().maxGrowth),
                            each.isWithinBounds() ? "ok" : "FAILED"));
        }
        return table.text();
    }

    /** Returns one line for each series: its gauge, its subject and its samples. */
    List<String> csv() {
        return all().stream()
                .map(
                        each ->
                                each.gauge()
                                        + ","
                                        + each.subject()
                                        + ","
                                        + each.samples().stream()
                                                .map(AgeReport::text)
                                                .collect(Collectors.joining(",")))
                .toList();
    }

    String plot(Duration length) {
        Svg svg = new Svg();
        svg.styleSheet(STYLES);
        int panel = 0;
        for (Map<String, Series> lines : series.values()) {
            int left = 50 + panel % 2 * PANEL_WIDTH;
            int top = 35 + panel / 2 * PANEL_HEIGHT;
            draw(svg, List.copyOf(lines.values()), left, top);
            svg.text(
                    "tick", left + PLOT_WIDTH, top + PLOT_HEIGHT + 16, length.toMinutes() + " min");
            panel++;
        }
        return svg.markup(2 * PANEL_WIDTH, (panel + 1) / 2 * PANEL_HEIGHT);
    }

    private static void draw(Svg svg, List<Series> lines, int left, int top) {
        double scale = Svg.roundUp(lines.stream().mapToDouble(Series::max).reduce(1, Math::max));
        svg.text("heading", left, top - 12, lines.get(0).gauge().title);
        for (int tick = 0; tick <= 2; tick++) {
            int y = top + PLOT_HEIGHT - tick * PLOT_HEIGHT / 2;
            svg.path("grid", "M" + left + " " + y + "h" + PLOT_WIDTH);
            svg.text("tick", left - 6, y + 4, text(scale * tick / 2));
        }
        int legendY = top;
        for (Series line : lines) {
            List<Double> samples = line.samples();
            StringBuilder path = new StringBuilder();
            for (int i = 0; i < samples.size(); i++) {
                path.append(i == 0 ? 'M' : 'L')
                        .append(left + (i + 1) * PLOT_WIDTH / samples.size())
                        .append(' ')
                        .append(text(top + PLOT_HEIGHT * (1 - samples.get(i) / scale)));
            }
            svg.path(line.subject(), path);
            legendY += 16;
            svg.text(line.subject(), left + PLOT_WIDTH + 8, legendY, line.subject());
        }
    }

    private static String text(double value) {
        return String.format(Locale.ROOT, value == Math.rint(value) ? "%.0f" : "%.1f", value);
    }
}
