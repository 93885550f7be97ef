package io.raftlock.bench.age;

import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.TlsCluster;
import io.raftlock.harness.host.ProgramFailedException;
import io.raftlock.protocol.Response;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Does an operator's recurring work, and counts what the nodes have been through. Thread-safe. */
final class Operator {
    private static final String EXPIRY =
            "raftlock_tls_certificate_expiry_timestamp_seconds{certificate=\"node\"}";

    private final TlsCluster nodes;
    private final AgeingCluster cluster;
    private final Path backup;

    /** The distinct values that each node has shown. */
    private final Map<NodeProcess, Set<Object>> snapshots = new ConcurrentHashMap<>();

    private final Map<NodeProcess, Set<Object>> certificates = new ConcurrentHashMap<>();

    final AtomicLong transfers = new AtomicLong();
    final AtomicLong backups = new AtomicLong();
    final AtomicLong scrapes = new AtomicLong();
    final AtomicLong failedCommands = new AtomicLong();

    Operator(TlsCluster nodes, AgeingCluster cluster, Path backup) {
        this.nodes = nodes;
        this.cluster = cluster;
        this.backup = backup;
    }

    /** Passes leadership to the next node. */
    void transfer(long turn) throws IOException, InterruptedException {
        NodeProcess next = nodes.nodes().get((int) (turn % AgeingCluster.SIZE));
        if (cluster.scrape(next).value("raftlock_leading") == 0) {
            Response response = nodes.transferTo(next);
            if (response instanceof Response.Done) {
                transfers.incrementAndGet();
            } else {
                failed("a transfer got " + response);
            }
        }
    }

    void runCommand(long turn) {
        try {
            switch ((int) (turn % 6)) {
                case 2, 5 -> nodes.renewCertificate();
                case 1, 4 -> {
                    nodes.command("backup", backup.toString(), "--force");
                    backups.incrementAndGet();
                }
                case 3 -> nodes.command("history", "contended");
                default -> nodes.command("top");
            }
        } catch (ProgramFailedException e) {
            failed(String.valueOf(e.getMessage()));
        }
    }

    /** A command can meet a transfer or a timeout. The run then takes longer to reach its goals. */
    private void failed(String message) {
        failedCommands.incrementAndGet();
        System.err.println("scale: " + message);
    }

    void scrape(long turn) throws IOException, InterruptedException {
        NodeProcess node = nodes.nodes().get((int) (turn % AgeingCluster.SIZE));
        seenOn(node, certificates).add(cluster.scrape(node).value(EXPIRY));
        scrapes.incrementAndGet();
    }

    void watchSnapshots() throws IOException {
        for (NodeProcess node : nodes.nodes()) {
            try (Stream<Path> files = Files.list(node.spec().dataDir().resolve("snapshot"))) {
                files.map(file -> file.getFileName().toString())
                        .filter(name -> name.startsWith("snapshot_"))
                        .forEach(seenOn(node, snapshots)::add);
            }
        }
    }

    /** Returns the number of snapshots of the node that has taken the fewest. */
    long snapshots() {
        return fewest(snapshots);
    }

    long certificateReloads() {
        return fewest(certificates) - 1;
    }

    private long fewest(Map<NodeProcess, Set<Object>> values) {
        return nodes.nodes().stream()
                .mapToLong(node -> seenOn(node, values).size())
                .min()
                .orElseThrow();
    }

    private static Set<Object> seenOn(NodeProcess node, Map<NodeProcess, Set<Object>> values) {
        return values.computeIfAbsent(node, any -> ConcurrentHashMap.newKeySet());
    }
}
