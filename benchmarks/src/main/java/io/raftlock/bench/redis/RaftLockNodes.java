package io.raftlock.bench.redis;

import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.LoopbackPorts;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Three nodes with the Redis port. */
final class RaftLockNodes implements Replicas {
    private static final Duration BOUND = Duration.ofSeconds(60);
    private static final String ADDRESS = "RAFT_LOCK_REDIS_ADDRESS";

    private final ProcessCluster cluster;

    RaftLockNodes(Path folder) {
        this(ProcessCluster.layOut(folder, 3, List.of()));
    }

    RaftLockNodes(ProcessCluster cluster) {
        this.cluster = cluster;
        LoopbackPorts free = new LoopbackPorts();
        cluster.nodes()
                .forEach(node -> node.environment().put(ADDRESS, "127.0.0.1:" + free.next()));
    }

    @Override
    public String label() {
        return "raft-lock with 3 nodes";
    }

    @Override
    public void heal() {
        cluster.start();
        cluster.awaitAgreement();
    }

    @Override
    public void stopReplica() {
        cluster.awaitFollower(BOUND).kill();
    }

    @Override
    public void failOver() {
        List<NodeProcess> stopped =
                cluster.nodes().stream().filter(node -> !node.isRunning()).toList();
        cluster.awaitLeader(BOUND).kill();
        stopped.forEach(NodeProcess::start);
        cluster.awaitLeader(BOUND);
    }

    @Override
    public int port() {
        return portOf(cluster.awaitLeader(BOUND));
    }

    /** Returns the Redis ports of all nodes. */
    List<Integer> ports() {
        return cluster.nodes().stream().map(RaftLockNodes::portOf).toList();
    }

    /** Returns the index of the last entry that the leader has applied. */
    long appliedIndex() {
        return cluster.awaitLeader(BOUND).status().orElseThrow().appliedIndex();
    }

    private static int portOf(NodeProcess node) {
        String address = Objects.requireNonNull(node.environment().get(ADDRESS));
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
