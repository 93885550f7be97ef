package io.raftlock.bench.failover;

import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.plot.Chart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** All that was measured, as a table, as rows and as a plot. */
final class FailoverReport {
    private final Path folder;
    private final List<Outages> all = new ArrayList<>();

    FailoverReport(Path folder) {
        this.folder = folder;
    }

    void add(Outages outages) {
        all.add(outages);
    }

    /** Writes all files, in place of those before. */
    void write() throws IOException {
        List<String> rows = new ArrayList<>(List.of(Outages.csvHead()));
        all.forEach(each -> rows.addAll(each.csv()));
        Files.write(folder.resolve("rows.csv"), rows);
        Files.writeString(folder.resolve("results.md"), table());
        Files.writeString(
                folder.resolve("outages.svg"),
                Chart.dots(
                        "Seconds without a lock when the leader fails, a dot for each run",
                        groups()));
    }

    String table() {
        MarkdownTable table = new MarkdownTable(Outages.head());
        all.forEach(each -> table.row(each.row()));
        return table.text();
    }

    private List<Chart.Group> groups() {
        return Arrays.stream(Fault.values())
                .map(fault -> new Chart.Group(fault.label(), rows(fault)))
                .filter(group -> !group.rows().isEmpty())
                .toList();
    }

    private List<Chart.Row> rows(Fault fault) {
        return all.stream()
                .filter(each -> each.fault() == fault)
                .map(
                        each ->
                                new Chart.Row(
                                        each.system().label(),
                                        each.seconds(),
                                        each.system() == PeerSystem.RAFT_LOCK))
                .toList();
    }
}
