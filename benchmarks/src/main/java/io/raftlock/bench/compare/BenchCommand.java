package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.Cell.Mode;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.plot.Chart;
import io.raftlock.bench.server.Recipes;
import io.raftlock.bench.server.Setup;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** The {@code bench} command. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = {
            "Starts raft-lock and every other system installed on this machine, puts"
                    + " the same loads on them in turn and repeatedly, and writes versions,"
                    + " settings and medians (results.md), all figures (rows.csv) and a plot"
                    + " (rates.svg).",
            "Redis and etcd are taken from the PATH (apt-get install redis-server"
                    + " etcd-server); a system that is missing is reported and skipped.",
            "If an installed system gives no result for a measurement, the tables say"
                    + " why, and the exit code is 1."
        })
public final class BenchCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description = "systems to measure: ${COMPLETION-CANDIDATES} (default: all)")
    private List<PeerSystem> systems = List.of(PeerSystem.values());

    @Option(
            names = "--cells",
            split = ",",
            paramLabel = "CELL",
            defaultValue =
                    "blocking:1,blocking:16,blocking:64,blocking:256,renew:16,procs:8,async:256,async:2048,hot:16,hot:256,open:64@100,open:64@500,open:64@2000",
            description =
                    "workloads: blocking:N, async:N, hot:N (all contend for one lock),"
                            + " renew:N (nine in ten operations are renewals), procs:N (one"
                            + " process per caller) or open:N@RATE (default: ${DEFAULT-VALUE})")
    private List<Cell> cells = List.of();

    @Option(
            names = "--repeats",
            paramLabel = "N",
            description =
                    "runs per system and workload; at most three for procs:N (default:"
                            + " ${DEFAULT-VALUE})")
    private int repeats = 20;

    @Option(
            names = "--cell-repeats",
            split = ",",
            paramLabel = "CELL=N",
            description =
                    "repeat counts for specific workloads, such as" + " blocking:1=15,procs:8=1")
    private Map<Cell, Integer> cellRepeats = new LinkedHashMap<>();

    @Option(
            names = "--heat",
            paramLabel = "SECONDS",
            description =
                    "initial warm-up time per system, in thirds: blocking:64, async:256"
                            + " (or blocking:256), and hot:16. Each variant of a system gets a"
                            + " quarter of this time on top (default: ${DEFAULT-VALUE})")
    private int heatSeconds = 50;

    @Option(
            names = "--warm-up",
            paramLabel = "MILLIS",
            description = "warm-up time before each measurement (default: ${DEFAULT-VALUE})")
    private int warmUpMillis = 300;

    @Option(
            names = "--measure",
            paramLabel = "MILLIS",
            description = "length of each measurement (default: ${DEFAULT-VALUE})")
    private int measureMillis = 700;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "clients that callers are spread over (default: ${DEFAULT-VALUE})")
    private int clientCount = 4;

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            description =
                    "directory for data and results (default: a new one in"
                            + " benchmarks/target/bench)")
    private Path folder = newFolder();

    /** Returns where the data and figures of a run that begins now belong. */
    static Path newFolder() {
        return Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                .toAbsolutePath()
                .resolve(
                        LocalDateTime.now(ZoneId.systemDefault())
                                .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss")));
    }

    /** Reads a load, or tells what was expected. */
    static final class CellConverter implements ITypeConverter<Cell> {
        @Override
        public Cell convert(String text) {
            try {
                return Cell.parse(text);
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException(wrong.getMessage());
            }
        }
    }

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new BenchCommand())
                        .registerConverter(Cell.class, new CellConverter())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!cells.containsAll(cellRepeats.keySet())) {
            System.err.printf(
                    "bench: --cell-repeats names %s, expected some of %s%n",
                    cellRepeats.keySet(), cells);
            return CommandLine.ExitCode.USAGE;
        }
        List<PeerSystem> there = new ArrayList<>();
        for (PeerSystem system : systems) {
            Optional<String> missing = Recipes.missing(system);
            if (missing.isPresent()) {
                System.out.printf("left out: %s: %s%n", system.label(), missing.get());
            } else {
                there.add(system);
            }
        }
        Path own = Files.createDirectories(folder.toAbsolutePath().normalize());
        Comparison.Settings settings =
                new Comparison.Settings(
                        there,
                        cells,
                        repeats,
                        cellRepeats,
                        Duration.ofSeconds(heatSeconds),
                        Duration.ofMillis(warmUpMillis),
                        Duration.ofMillis(measureMillis),
                        clientCount);
        Comparison comparison = new Comparison(settings, own, System.out);
        Figures figures = comparison.run();
        Path results = own.resolve("results.md");
        String tables =
                Setup.section(comparison.setups()) + new Markdown(figures, there, cells).text();
        Files.writeString(results, tables);
        Files.writeString(
                own.resolve("rates.svg"),
                Chart.bars("Cycles a second", groups(new Medians(figures.rows()), there, cells)));
        System.out.printf("%n%s%s%n", tables, results);
        if (figures.missing().isEmpty()) {
            return 0;
        }
        System.err.printf(
                "bench: results are missing for %s: see the end of %s, the output"
                        + " above, and the server logs beside that file%n",
                figures.missing().stream()
                        .map(each -> each.system().label())
                        .distinct()
                        .collect(Collectors.joining(", ")),
                results);
        return FAILED;
    }

    private static List<Chart.Group> groups(
            Medians medians, List<PeerSystem> systems, List<Cell> cells) {
        List<Chart.Group> groups = new ArrayList<>();
        for (Cell cell : cells) {
            List<Chart.Row> bars = new ArrayList<>();
            for (PeerSystem system : systems) {
                OptionalDouble rate = medians.rate(system, cell);
                rate.ifPresent(
                        value ->
                                bars.add(
                                        new Chart.Row(
                                                system.label(),
                                                List.of(value),
                                                system.base() == PeerSystem.RAFT_LOCK)));
            }
            if (cell.mode() != Mode.OPEN) {
                groups.add(
                        new Chart.Group(
                                String.format(
                                        Locale.ROOT,
                                        "%s, callers: %d%s",
                                        cell.mode().label(),
                                        cell.callers(),
                                        cell.mode() == Mode.RENEW ? " (operations a second)" : ""),
                                bars));
            }
        }
        return groups;
    }
}
