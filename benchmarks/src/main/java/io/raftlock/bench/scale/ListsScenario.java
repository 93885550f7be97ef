package io.raftlock.bench.scale;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.LoadRun;
import io.raftlock.bench.load.Median;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.RaftLockPeer;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * What it costs acquires that an operator lists all locks. Measurements with and without come in
 * pairs, whose order alternates.
 */
record ListsScenario(int locks, int pairs) implements Scenario {
    private static final double READ_MILLIS_WANTED = 5;
    private static final String READS = "raftlock_list_read_seconds";
    private static final String QUICK_READS = READS + "_bucket{le=\"0.005\"}";
    private static final String LONGEST_READ = "raftlock_list_read_longest_seconds";

    /** Begun by the clock, so that a standstill counts for every acquire that it delays. */
    private static final Cell STEADY = new Cell(Cell.Mode.OPEN, 32, 1_000);

    /** The command's JVM starts meanwhile. */
    private static final Duration WARM_UP = Duration.ofSeconds(1);

    private static final Duration MEASURED = Duration.ofSeconds(10);

    @Override
    public String name() {
        return "lists";
    }

    @Override
    public void run(Nodes nodes, Report report) throws IOException, InterruptedException {
        Report.Part part = report.part(name(), locks);
        nodes.awaitLeader();
        try (HeldLocks held = new HeldLocks(nodes);
                Peer client = RaftLockPeer.connect(nodes.endpoints(), name())) {
            held.growTo(locks);
            double _ = tailMillis(client);
            nodes.collectHeaps();
            // Or this process would move its grants while it measures.
            System.gc();
            Lister lister = new Lister(nodes.endpoints(), locks);
            part.add("time for the first list", lister.list(), "s");
            comparePairs(part, client, lister);
            reportReads(part, nodes);
            part.addBounded("lost", (double) held.lost(), "", 0);
        }
    }

    private void comparePairs(Report.Part part, Peer client, Lister lister)
            throws InterruptedException {
        double[] without = new double[pairs];
        double[] with = new double[pairs];
        for (int pair = 0; pair < pairs; pair++) {
            if (pair % 2 == 0) {
                without[pair] = tailMillis(client);
                with[pair] = tailMillisBeside(lister, client);
            } else {
                with[pair] = tailMillisBeside(lister, client);
                without[pair] = tailMillis(client);
            }
            reportTails(part, "pair " + (pair + 1), without[pair], with[pair]);
        }
        Arrays.sort(without);
        Arrays.sort(with);
        reportTails(part, "median", Median.of(without), Median.of(with));
    }

    private static void reportTails(Report.Part part, String which, double without, double with) {
        part.add("p99.9 of acquires without lists (%s)".formatted(which), without, "ms");
        part.add("p99.9 of acquires with lists (%s)".formatted(which), with, "ms");
    }

    private double tailMillis(Peer client) throws InterruptedException {
        return new LoadRun(STEADY, System.out)
                        .run(List.of(client), WARM_UP, MEASURED)
                        .acquire()
                        .getValueAtPercentile(99.9)
                / 1e6;
    }

    /** One list follows the other. The last one is awaited, so that it disturbs nothing else. */
    private double tailMillisBeside(Lister lister, Peer client) throws InterruptedException {
        long endNanos = System.nanoTime() + WARM_UP.plus(MEASURED).toNanos();
        CompletableFuture<Void> lists =
                CompletableFuture.runAsync(
                        () -> {
                            while (System.nanoTime() - endNanos < 0) {
                                double _ = lister.list();
                            }
                        });
        double millis = tailMillis(client);
        try {
            lists.get();
        } catch (ExecutionException e) {
            throw new LoadFailure("a list failed", e);
        }
        return millis;
    }

    /** All reads count, also the first ones and those in which the node collected garbage. */
    private static void reportReads(Report.Part part, Nodes nodes) {
        double reads = ofAll(nodes, READS + "_count").sum();
        part.add("reads of the state", reads, "");
        part.add("mean read", ofAll(nodes, READS + "_sum").sum() * 1e3 / reads, "ms");
        part.add("reads longer than 5 ms", reads - ofAll(nodes, QUICK_READS).sum(), "");
        part.addBounded(
                "longest read",
                ofAll(nodes, LONGEST_READ).max().orElseThrow() * 1e3,
                "ms",
                READ_MILLIS_WANTED);
    }

    private static DoubleStream ofAll(Nodes nodes, String meter) {
        return IntStream.range(0, nodes.count())
                .mapToDouble(
                        node ->
                                nodes.meter(node)
                                        .value(meter)
                                        .orElseThrow(
                                                () ->
                                                        new LoadFailure(
                                                                "a node does not report "
                                                                        + meter)));
    }
}
