package io.raftlock.server.admin;

import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.logging.NodeLog;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.metrics.ServerMetrics;
import io.raftlock.server.raft.storage.DiskSpace;
import io.raftlock.server.wire.FileDescriptors;

import java.util.function.Supplier;

/** The health and metrics of a node. */
public final class NodePages implements AdminPages {
    private final String nodeId;
    private final ReplicatedLog log;
    private final Supplier<DiskSpace> disk;
    private final Supplier<ClusterHealth> cluster;
    private final ServerMetrics metrics;
    private final Supplier<String> exposure;

    /**
     * Creates the pages.
     *
     * @param exposure describes what an operator has left open, or returns an empty string
     */
    public NodePages(
            String nodeId,
            ReplicatedLog log,
            Supplier<DiskSpace> disk,
            Supplier<ClusterHealth> cluster,
            ServerMetrics metrics,
            Supplier<String> exposure) {
        this.exposure = exposure;
        this.nodeId = nodeId;
        this.log = log;
        this.disk = disk;
        this.cluster = cluster;
        this.metrics = metrics;
    }

    @Override
    public String metrics() {
        return metrics.scrape();
    }

    @Override
    public Health health() {
        Leadership leadership = log.leadership();
        if (leadership.role().equals(Leadership.DATA_LOST)) {
            return new Health(false, cluster.get().progress().obstacle());
        }
        if (leadership.leading()) {
            return servingHealth(nodeId + " leads in term " + leadership.term());
        }
        if (leadership.isCutOff()) {
            return new Health(false, nodeId + " " + leadership.problem());
        }
        if (!leadership.isServing(nodeId)) {
            return new Health(false, nodeId + " knows no leader: state " + leadership.role());
        }
        return servingHealth(nodeId + " follows " + leadership.leaderId());
    }

    private Health servingHealth(String text) {
        DiskSpace space = disk.get();
        StringBuilder line = new StringBuilder(text);
        if (NodeLog.QUEUE.isDropping()) {
            line.append("; degraded: the log output is blocked, so lines are dropped");
        }
        if (FileDescriptors.OF_PROCESS.isRefusing()) {
            line.append("; degraded: file descriptors are low, so new connections are refused");
        }
        if (space.isLow()) {
            line.append("; degraded: disk space is low, %s free".formatted(space.free()));
        }
        for (String warning : cluster.get().warnings()) {
            line.append("; degraded: ").append(warning);
        }
        String openings = exposure.get();
        if (!openings.isEmpty()) {
            line.append("; insecure: ").append(openings);
        }
        return new Health(true, line.toString());
    }
}
