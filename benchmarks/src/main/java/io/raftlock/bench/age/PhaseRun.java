package io.raftlock.bench.age;

import io.raftlock.bench.load.ProcessUsage;
import io.raftlock.client.LockException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.host.Await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a new cluster in one {@link Phase} while a client asks it for locks, and samples its nodes.
 *
 * @param warmUp how long the state lasts before the first sample
 * @param length how long the nodes are sampled
 */
record PhaseRun(Phase phase, Duration warmUp, Duration length) {
    /** Long enough for the messages that a node logs once, and for its pools to fill. */
    static final Duration WARM_UP = Duration.ofSeconds(30);

    /** Long enough for each warning that is logged once a minute to recur. */
    static final int DEFAULT_SECONDS = 120;

    private static final Duration BOUND = Duration.ofMinutes(3);
    private static final int SAMPLES = 16;
    private static final double KIB = 1 << 10;

    /** Runs the phase, and leaves the nodes' logs in the folder. */
    AgeReport in(Path folder) throws IOException, InterruptedException {
        try (PhaseCluster cluster = new PhaseCluster(folder)) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            phase.enter(cluster);
            List<NodeProcess> nodes = cluster.runningNodes();
            Await.until(
                    "a node logs \"%s\"".formatted(phase.sign),
                    BOUND,
                    () -> nodes.stream().anyMatch(node -> node.log().contains(phase.sign)));
            try (RaftLockClient client = cluster.client().build();
                    Routines routines = new Routines()) {
                routines.every(500, "the client", turn -> tryLock(client));
                TimeUnit.MILLISECONDS.sleep(warmUp.toMillis());
                AgeReport report = sample(nodes);
                routines.check();
                return report;
            }
        }
    }

    private static void tryLock(RaftLockClient client) {
        try {
            if (client.lock("phase").tryLock()) {
                client.lock("phase").unlock();
            }
        } catch (LockException unavailable) {
            // Some phases have no leader. The client keeps trying, as an application would.
        }
    }

    private AgeReport sample(List<NodeProcess> nodes) throws IOException, InterruptedException {
        AgeReport report = new AgeReport();
        List<Long> linesAtStart = nodes.stream().map(PhaseRun::logLines).toList();
        long startNanos = System.nanoTime();
        for (int sample = 1; sample <= SAMPLES; sample++) {
            long dueNanos = startNanos + length.toNanos() * sample / SAMPLES;
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            for (NodeProcess node : nodes) {
                ProcessUsage usage = new ProcessUsage(node.pid());
                report.add(Gauge.DESCRIPTORS, node.spec().id(), (double) usage.descriptors());
                report.add(Gauge.PHASE_THREADS, node.spec().id(), (double) usage.threads());
                report.add(Gauge.PHASE_HEAP, node.spec().id(), usage.liveBytes() / KIB);
            }
        }
        double minutes = (System.nanoTime() - startNanos) / (double) TimeUnit.MINUTES.toNanos(1);
        for (int i = 0; i < nodes.size(); i++) {
            NodeProcess node = nodes.get(i);
            report.add(
                    Gauge.LOG, node.spec().id(), (logLines(node) - linesAtStart.get(i)) / minutes);
        }
        return report;
    }

    private static long logLines(NodeProcess node) {
        return node.log().lines().count();
    }
}
