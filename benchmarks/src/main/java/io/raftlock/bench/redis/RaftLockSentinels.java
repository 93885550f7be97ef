package io.raftlock.bench.redis;

import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three nodes with default settings, whose Redis ports are also the Sentinels. */
final class RaftLockSentinels implements SentinelService {
    private static final Duration BOUND = Duration.ofSeconds(90);

    private final Distribution distribution = Distribution.find();
    private final ProcessCluster cluster;
    private final List<Integer> ports;
    private final boolean isWrapped;

    /**
     * Lays out the nodes.
     *
     * @param isWrapped whether locks go through the Java client. The Redis port then only stands in
     *     for the application's idle Redis
     */
    RaftLockSentinels(Path folder, boolean isWrapped) {
        this.isWrapped = isWrapped;
        cluster = ProcessCluster.layOut(folder, 3, List.of());
        ports = new RaftLockNodes(cluster).ports();
    }

    @Override
    public String description() {
        return "three nodes of " + distribution.jar();
    }

    @Override
    public List<Integer> sentinelPorts() {
        return ports;
    }

    @Override
    public List<String> wrappedEndpoints() {
        return isWrapped ? List.of(cluster.endpoints()) : List.of();
    }

    @Override
    public void heal() {
        cluster.start();
    }

    @Override
    public NodeProcess leader() {
        return cluster.awaitLeader(BOUND);
    }

    @Override
    public void awaitSuccessor(ServerProcess killed) {
        cluster.awaitLeader(BOUND);
    }

    @Override
    public List<NodeProcess> outageVictims() {
        return followersOf(leader());
    }

    private List<NodeProcess> followersOf(NodeProcess leader) {
        return cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
    }

    /** Takes the steps of {@code scripts/rolling-restart}. */
    @Override
    public void rollingRestart() {
        NodeProcess leader = leader();
        List<NodeProcess> order = new ArrayList<>(followersOf(leader));
        order.add(leader);
        for (NodeProcess node : order) {
            node.terminate();
            node.awaitExit(BOUND);
            node.start();
            List<String> endpoints = List.of(cluster.endpoints());
            String id = node.spec().id();
            Programs.check(BOUND, distribution.command(endpoints, "check", id, "--wait=60s"), "");
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
