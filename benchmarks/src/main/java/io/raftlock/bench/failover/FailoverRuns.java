package io.raftlock.bench.failover;

import io.raftlock.bench.load.OneLine;
import io.raftlock.bench.server.Site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Runs the clusters of all systems side by side, and lets their leaders fail in turn. A cluster
 * that does not recover is reported and replaced. Owned by one thread.
 */
final class FailoverRuns implements AutoCloseable {
    /** After so many a system is left out: each takes a minute or more. */
    private static final int MOST_FAILURES = 2;

    private final Map<Contender, Site> sites;
    private final ClusterUnderFault.Timing timing;
    private final Path folder;
    private final FailoverReport report;
    private final Map<Contender, ClusterUnderFault> running = new HashMap<>();
    private final Map<Contender, Integer> failures = new HashMap<>();

    /**
     * @param sites the systems, in the order of the first round, and where their servers run
     * @param folder for the servers' data
     */
    FailoverRuns(
            Map<Contender, Site> sites,
            ClusterUnderFault.Timing timing,
            Path folder,
            FailoverReport report) {
        this.sites = new LinkedHashMap<>(sites);
        this.timing = timing;
        this.folder = folder;
        this.report = report;
    }

    /** Gives each system so many turns with the fault. Each round begins with another system. */
    void run(Fault fault, int runs) throws IOException, InterruptedException {
        List<Contender> order = new ArrayList<>(sites.keySet());
        for (int run = 1; run <= runs; run++) {
            for (Contender contender : order) {
                if (failures.getOrDefault(contender, 0) < MOST_FAILURES) {
                    turn(
                            contender,
                            fault,
                            "%s, %s, run %d of %d"
                                    .formatted(contender.label(), fault.label(), run, runs));
                }
            }
            Collections.rotate(order, -1);
        }
    }

    private void turn(Contender contender, Fault fault, String name)
            throws IOException, InterruptedException {
        try {
            Outage outage = cluster(contender).run(fault);
            System.out.printf("%s: %.2f s%n", name, outage.seconds());
            report.add(fault, contender, outage);
        } catch (IOException | IllegalStateException e) {
            System.out.printf("%s: no figure: %s%n", name, OneLine.of(e));
            report.miss(name + ": " + OneLine.of(e));
            failures.merge(contender, 1, Integer::sum);
            stop(contender);
        }
        report.write();
    }

    private ClusterUnderFault cluster(Contender contender)
            throws IOException, InterruptedException {
        ClusterUnderFault cluster = running.get(contender);
        if (cluster == null) {
            System.out.printf(
                    "%s: starting, then warming up for %d s%n",
                    contender.label(), timing.heat().toSeconds());
            Path own = Files.createTempDirectory(folder, contender.id() + "-");
            cluster =
                    new ClusterUnderFault(
                            contender, timing, own, Objects.requireNonNull(sites.get(contender)));
            running.put(contender, cluster);
            cluster.heat();
            report.add(cluster.setup());
        }
        return cluster;
    }

    private void stop(Contender contender) throws IOException {
        ClusterUnderFault cluster = running.remove(contender);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (Contender contender : sites.keySet()) {
            stop(contender);
        }
    }
}
