package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.Meter.Measurement;
import io.raftlock.bench.load.OneLine;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Setup;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Heats all systems, and then measures them in turn, cell by cell, and again from the start for
 * each repeat: the figures that are compared are of the same minute, whatever the machine does in
 * the course of an hour. Owned by one thread.
 */
final class Comparison {
    /** To start and heat processes takes as long as all other cells of a repeat. */
    private static final int MOST_REPEATS_OF_PROCESSES = 3;

    /** Any order will do, if it is another one each time and the same in each run. */
    private static final long ORDER_SEED = 1;

    private final Settings settings;
    private final Path folder;
    private final Path csv;
    private final PrintStream out;
    private final Map<PeerSystem, SystemUnderLoad> running = new EnumMap<>(PeerSystem.class);
    private final Map<PeerSystem, String> givenUp = new EnumMap<>(PeerSystem.class);
    private final List<Row> rows = new ArrayList<>();
    private final Map<Part, Measurement> pooled = new LinkedHashMap<>();
    private final List<Missing> missing = new ArrayList<>();
    private final Map<PeerSystem, Setup> setups = new EnumMap<>(PeerSystem.class);
    private int starts;

    private record Part(PeerSystem system, Cell cell) {}

    /**
     * How long and how often.
     *
     * @param cellRepeats for the cells that differ from {@code repeats}
     * @param heat load before the first cell of a system, for compilers and caches
     * @param warmUp load before each measurement
     * @param clients with a session and connections each, that the callers are spread over
     */
    record Settings(
            List<PeerSystem> systems,
            List<Cell> cells,
            int repeats,
            Map<Cell, Integer> cellRepeats,
            Duration heat,
            Duration warmUp,
            Duration measure,
            int clients) {
        Settings {
            systems = List.copyOf(systems);
            cells = List.copyOf(cells);
            cellRepeats = Map.copyOf(cellRepeats);
        }

        int repeatsOf(Cell cell) {
            return cellRepeats.getOrDefault(
                    cell,
                    cell.mode() == Cell.Mode.PROCS
                            ? Math.min(repeats, MOST_REPEATS_OF_PROCESSES)
                            : repeats);
        }

        /** Returns those of the systems that are this one or its variants. */
        List<PeerSystem> sharingServersOf(PeerSystem base) {
            return systems.stream().filter(each -> each.base() == base).toList();
        }
    }

    /**
     * @param folder for the servers' data and the figures
     * @param out for the progress
     */
    Comparison(Settings settings, Path folder, PrintStream out) {
        this.settings = settings;
        this.folder = folder;
        this.csv = folder.resolve("rows.csv");
        this.out = out;
    }

    /**
     * Runs it. The rows are in a file of their own, too, as soon as they are there.
     *
     * @throws IOException if that file cannot be written
     */
    Figures run() throws IOException {
        Files.writeString(csv, Row.csvHead() + "\n");
        try {
            settings.systems().stream().map(PeerSystem::base).distinct().forEach(this::start);
            int repeats = settings.cells().stream().mapToInt(settings::repeatsOf).max().orElse(0);
            List<PeerSystem> turn = new ArrayList<>(settings.systems());
            Random order = new Random(ORDER_SEED);
            for (int repeat = 1; repeat <= repeats; repeat++) {
                for (Cell cell : cells(repeat)) {
                    out.printf("repeat %d of %d, %s%n", repeat, settings.repeatsOf(cell), cell);
                    Collections.shuffle(turn, order);
                    for (PeerSystem system : turn) {
                        if (can(system, cell)) {
                            measure(system, repeat, cell);
                        }
                    }
                }
            }
            return new Figures(rows, times(), missing);
        } finally {
            for (PeerSystem system : List.copyOf(running.keySet())) {
                stop(system);
            }
        }
    }

    /** Returns the versions and settings of the systems that have started. */
    List<Setup> setups() {
        return List.copyOf(setups.values());
    }

    private List<Cell> cells(int repeat) {
        return settings.cells().stream()
                .filter(cell -> repeat <= settings.repeatsOf(cell))
                .toList();
    }

    private void measure(PeerSystem system, int repeat, Cell cell) throws IOException {
        SystemUnderLoad one = running.get(system.base());
        if (one == null) {
            miss(system, repeat, cell, givenUp.getOrDefault(system.base(), "it is not running"));
            return;
        }
        Measurement measured;
        try {
            measured = one.measure(system, cell);
        } catch (IOException | IllegalStateException e) {
            miss(system, repeat, cell, OneLine.of(e));
            stop(system.base());
            start(system.base());
            return;
        }
        Row row = Row.of(system, repeat, cell, measured);
        out.printf(
                "  %-34s %,9.0f %s/s%n", system.label(), row.cyclesPerSecond(), cell.mode().unit());
        rows.add(row);
        pooled.merge(
                new Part(system, cell),
                measured,
                (some, more) -> Measurement.merged(List.of(some, more)));
        Files.writeString(csv, row.csv() + "\n", StandardOpenOption.APPEND);
    }

    private List<Pooled> times() {
        return pooled.entrySet().stream()
                .map(
                        each ->
                                new Pooled(
                                        each.getKey().system(),
                                        each.getKey().cell(),
                                        Latencies.of(each.getValue())))
                .toList();
    }

    /** Who does not start is left out from then on: each further attempt would take minutes. */
    private void start(PeerSystem system) {
        out.printf(
                "%s: starting, then warming up for %d s%n",
                system.label(), settings.heat().toSeconds());
        starts++;
        try {
            Path own = folder.resolve("%s-%d".formatted(system, starts));
            SystemUnderLoad started = SystemUnderLoad.start(system, own, settings);
            running.put(system, started);
            settings.sharingServersOf(system)
                    .forEach(each -> setups.put(each, started.setup(each)));
        } catch (IOException | IllegalStateException e) {
            String reason = "it did not start: " + OneLine.of(e);
            out.printf("  %s%n", reason);
            givenUp.put(system, reason);
        }
    }

    private void stop(PeerSystem system) throws IOException {
        SystemUnderLoad one = running.remove(system);
        if (one != null) {
            one.close();
        }
    }

    private void miss(PeerSystem system, int repeat, Cell cell, String reason) {
        out.printf("  %-34s no figure: %s%n", system.label(), reason);
        missing.add(new Missing(system, repeat, cell, reason));
    }

    /**
     * Whether the system is measured with that load. A variant has only those that it is meant for.
     */
    static boolean can(PeerSystem system, Cell cell) {
        boolean isVariant = system != system.base();
        return switch (cell.mode()) {
            case ASYNC -> system.isAsync();
            case RENEW -> system.canRenew();
            case HOT -> system != PeerSystem.RAFT_LOCK_REDIS_PORT;
            case BLOCKING ->
                    !isVariant
                            || system == PeerSystem.RAFT_LOCK_ASYNC_RELEASE
                            || system == PeerSystem.RAFT_LOCK_REDIS_PORT;
            case OPEN, PROCS -> !isVariant;
        };
    }
}
