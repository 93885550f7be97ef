package io.raftlock.bench.failover;

import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.plot.Chart;
import io.raftlock.bench.server.Setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All that was measured, as tables, as rows and as a plot. */
final class FailoverReport {
    private final Path folder;
    private final ClusterUnderFault.Timing timing;
    private final Map<Fault, Map<Contender, Outages>> all = new LinkedHashMap<>();
    private final Set<Setup> setups = new LinkedHashSet<>();
    private final List<String> missing = new ArrayList<>();

    FailoverReport(Path folder, ClusterUnderFault.Timing timing) {
        this.folder = folder;
        this.timing = timing;
    }

    void add(Fault fault, Contender contender, Outage outage) {
        all.computeIfAbsent(fault, key -> new LinkedHashMap<>())
                .computeIfAbsent(contender, key -> new Outages(fault, contender))
                .add(outage);
    }

    void add(Setup setup) {
        setups.add(setup);
    }

    /** Notes a run that gave no figure, and why. */
    void miss(String sentence) {
        missing.add(sentence);
    }

    boolean isComplete() {
        return missing.isEmpty();
    }

    /** Writes all files, in place of those before. */
    void write() throws IOException {
        List<String> rows = new ArrayList<>(List.of(Outages.csvHead()));
        List<Chart.Group> groups = new ArrayList<>();
        all.forEach(
                (fault, systems) -> {
                    systems.values().forEach(each -> rows.addAll(each.csv()));
                    groups.add(
                            new Chart.Group(
                                    fault.label(),
                                    systems.values().stream().map(FailoverReport::dots).toList()));
                });
        Files.write(folder.resolve("rows.csv"), rows);
        Files.writeString(folder.resolve("results.md"), text());
        Files.writeString(
                folder.resolve("outages.svg"),
                Chart.dots(
                        "Seconds without a lock when the leader fails, a dot for each run",
                        groups));
    }

    String text() {
        StringBuilder text = new StringBuilder(Setup.section(setups));
        text.append(
                        "### Longest time in s that one of %d clients had no lock\n\n"
                                .formatted(FailoverClients.CLIENTS))
                .append(
                        "%d s of load before the first run, and %d ms before each fault. SIGSTOP and a network cut last %d s.\n\n"
                                .formatted(
                                        timing.heat().toSeconds(),
                                        timing.steady().toMillis(),
                                        timing.fault().toSeconds()))
                .append(table());
        if (!isComplete()) {
            text.append("\n### Missing\n\n");
            missing.forEach(each -> text.append("- ").append(each).append('\n'));
        }
        return text.toString();
    }

    private String table() {
        MarkdownTable table = new MarkdownTable(Outages.head());
        for (Map<Contender, Outages> systems : all.values()) {
            Optional<Outages> own =
                    systems.values().stream().filter(each -> each.contender().isOwn()).findAny();
            systems.values().forEach(each -> table.row(each.row(own)));
        }
        return table.text();
    }

    private static Chart.Row dots(Outages outages) {
        return new Chart.Row(
                outages.contender().label(), outages.seconds(), outages.contender().isOwn());
    }
}
