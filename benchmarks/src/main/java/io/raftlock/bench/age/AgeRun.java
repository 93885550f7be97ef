package io.raftlock.bench.age;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.LoadProcess;
import io.raftlock.bench.load.ProcessUsage;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.TlsCluster;

import org.HdrHistogram.Recorder;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Keeps a cluster busy and samples it, until it has reached an age. Owned by one thread. */
final class AgeRun {
    private static final int SESSIONS_PER_SNAPSHOT = 25;
    private static final int SNAPSHOTS_PER_TRANSFER = 20;
    private static final int SNAPSHOTS_PER_BACKUP_AND_RELOAD = 100;

    /**
     * The number of samples if each snapshot takes its second. A run may take three times as many.
     */
    private static final int PLANNED_SAMPLES = 40;

    /** On two cores, five cold JVMs are too slow at TLS handshakes to follow a new leader. */
    private static final int WARM_UP_SECONDS = 90;

    private static final int MIN_SAMPLE_SECONDS = 15;
    private static final double MIB = 1 << 20;

    private final Path folder;
    private final long snapshots;
    private final TlsCluster nodes;
    private final AgeingCluster cluster;
    private final Operator operator;
    private final HttpCallers http;
    private final SessionChurn churn;
    private final AgeReport report = new AgeReport();

    /** Starts the nodes. */
    AgeRun(TlsCluster nodes, Path folder, long snapshots)
            throws IOException, InterruptedException, GeneralSecurityException {
        this.folder = folder;
        this.snapshots = snapshots;
        this.nodes = nodes;
        cluster = new AgeingCluster(nodes);
        operator = new Operator(nodes, cluster, folder.resolve("age.backup"));
        churn = new SessionChurn(nodes);
        http = new HttpCallers(cluster);
    }

    /** Writes the results after each sample, so that they also exist if the run fails. */
    AgeReport run() throws IOException, InterruptedException {
        try (LoadProcess java = startJava();
                RedisCallers redis = new RedisCallers(cluster);
                Routines routines = new Routines()) {
            java.awaitReady(Duration.ofMinutes(1));
            Recorder httpLatency = routines.timed(200, "the HTTP client", http::cycle);
            Recorder redisLatency = routines.timed(200, "the Redis client", redis::cycle);
            routines.every(950, "a batch of sessions", churn::openBatch);
            routines.every(2_000, "a short HTTP session", http::shortSession);
            routines.every(2_000, "a short Redis connection", redis::shortConnection);
            routines.every(1_000, "a scrape", operator::scrape);
            routines.every(250, "counting snapshots", turn -> operator.watchSnapshots());
            long startNanos = System.nanoTime();
            TimeUnit.SECONDS.sleep(WARM_UP_SECONDS);
            routines.every(18_000, "a transfer", operator::transfer);
            routines.every(30_000, "a command", operator::runCommand);
            for (int sample = 0; sample < 3 * PLANNED_SAMPLES; sample++) {
                TimeUnit.SECONDS.sleep(Math.max(MIN_SAMPLE_SECONDS, snapshots / PLANNED_SAMPLES));
                routines.check();
                java.tell("");
                report.add(
                        Gauge.LATENCY,
                        "Java",
                        Double.parseDouble(
                                java.await(LoadProcess.MEASURED, Duration.ofMinutes(1))));
                report.add(Gauge.LATENCY, "HTTP", Routines.medianMillis("HTTP", httpLatency));
                report.add(Gauge.LATENCY, "Redis", Routines.medianMillis("Redis", redisLatency));
                for (NodeProcess node : nodes.nodes()) {
                    measure(node.spec().id(), new ProcessUsage(node.pid()));
                    report.add(
                            Gauge.DISK,
                            node.spec().id(),
                            sizeOf(node.spec().dataDir().toFile()) / MIB);
                }
                measure("Java", new ProcessUsage(java.pid()));
                write(Duration.ofNanos(System.nanoTime() - startNanos));
                if (isOldEnough()) {
                    return report;
                }
            }
            throw new LoadFailure(
                    "the cluster did not reach its age in three times the planned time");
        }
    }

    private LoadProcess startJava() throws IOException {
        List<String> arguments = new ArrayList<>(List.of(nodes.file("ca.pem").toString()));
        arguments.addAll(List.of(nodes.endpoints()));
        return LoadProcess.start(
                "the Java client",
                List.of("-Xmx128m", "-XX:+UseSerialGC"),
                JavaApplication.class,
                arguments,
                List.of());
    }

    private boolean isOldEnough() {
        return operator.snapshots() >= snapshots
                && churn.sessions() >= snapshots * SESSIONS_PER_SNAPSHOT
                && operator.transfers.get() >= snapshots / SNAPSHOTS_PER_TRANSFER
                && Math.min(operator.backups.get(), operator.certificateReloads())
                        >= snapshots / SNAPSHOTS_PER_BACKUP_AND_RELOAD;
    }

    private void measure(String subject, ProcessUsage usage) throws IOException {
        report.add(Gauge.RSS, subject, usage.residentBytes() / MIB);
        report.add(Gauge.DESCRIPTORS, subject, (double) usage.descriptors());
        report.add(Gauge.THREADS, subject, (double) usage.threads());
        report.add(Gauge.HEAP, subject, usage.liveBytes() / MIB);
    }

    /** Files that the node deletes meanwhile count as empty. */
    private static long sizeOf(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(AgeRun::sizeOf).sum();
    }

    private void write(Duration length) throws IOException {
        String age =
                String.format(
                        Locale.ROOT,
                        "%d min: %,d snapshots and %d certificate reloads on each node, %,d sessions, %d transfers, %d backups, %,d scrapes, %d failed commands",
                        length.toMinutes(),
                        operator.snapshots(),
                        operator.certificateReloads(),
                        churn.sessions(),
                        operator.transfers.get(),
                        operator.backups.get(),
                        operator.scrapes.get(),
                        operator.failedCommands.get());
        System.out.println(age);
        Files.writeString(folder.resolve("results.md"), age + "\n\n" + report.table());
        Files.write(folder.resolve("samples.csv"), report.csv());
        Files.writeString(folder.resolve("age.svg"), report.plot(length));
    }
}
