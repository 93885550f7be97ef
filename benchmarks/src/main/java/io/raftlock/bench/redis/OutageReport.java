package io.raftlock.bench.redis;

import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.redis.Finding.Kind;
import io.raftlock.bench.redis.OutageRun.Fault;
import io.raftlock.bench.redis.OutageRun.Result;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The sums of the findings for each fault, version and system. Owned by one thread. */
final class OutageReport {
    private record Row(Fault fault, String version, String system) {}

    private final Map<Row, List<Result>> rows =
            new TreeMap<>(
                    Comparator.comparing(Row::fault)
                            .thenComparing(Row::version)
                            .thenComparing(Row::system));

    void add(String system, Fault fault, Result result) {
        rows.computeIfAbsent(new Row(fault, result.version(), system), row -> new ArrayList<>())
                .add(result);
    }

    boolean hasOverlap(String system) {
        return rows.entrySet().stream()
                .anyMatch(
                        row ->
                                row.getKey().system().equals(system)
                                        && count(row.getValue(), Kind.OVERLAP) > 0);
    }

    String table() {
        List<String> head = new ArrayList<>(List.of("fault", "Redisson", "system", "runs"));
        Arrays.stream(Kind.values()).forEach(kind -> head.add(kind.heading));
        MarkdownTable table = new MarkdownTable(head);
        rows.forEach(
                (row, results) -> {
                    List<String> cells =
                            new ArrayList<>(
                                    List.of(row.fault().label, row.version(), row.system()));
                    cells.add(Integer.toString(results.size()));
                    for (Kind kind : Kind.values()) {
                        cells.add(Long.toString(count(results, kind)));
                    }
                    table.row(cells);
                });
        return table.text();
    }

    /** Returns a line for each cause of a client's findings, with how often it occurred. */
    static List<String> causes(Result result) {
        Map<String, Long> counts =
                result.findings().stream()
                        .map(finding -> finding.kind().heading + ": " + finding.detail())
                        .collect(
                                Collectors.groupingBy(
                                        cause -> cause, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .map(cause -> "%4d %s".formatted(cause.getValue(), cause.getKey()))
                .toList();
    }

    private static long count(List<Result> results, Kind kind) {
        return results.stream()
                .flatMap(result -> result.findings().stream())
                .filter(finding -> finding.kind() == kind)
                .count();
    }
}
