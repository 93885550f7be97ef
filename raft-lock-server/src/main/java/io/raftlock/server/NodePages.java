package io.raftlock.server;

import io.raftlock.server.admin.AdminPages;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.metrics.ServerMetrics;
import io.raftlock.server.raft.storage.DiskSpace;

import java.util.Optional;
import java.util.function.Supplier;

/** The health and metrics of a node. */
final class NodePages implements AdminPages {
    private final String nodeId;
    private final ReplicatedLog log;
    private final Supplier<DiskSpace> disk;
    private final ServerMetrics metrics;
    private final Supplier<Optional<String>> exposure;

    /**
     * @param exposure as of {@link Exposure#of}
     */
    NodePages(
            String nodeId,
            ReplicatedLog log,
            Supplier<DiskSpace> disk,
            ServerMetrics metrics,
            Supplier<Optional<String>> exposure) {
        this.exposure = exposure;
        this.nodeId = nodeId;
        this.log = log;
        this.disk = disk;
        this.metrics = metrics;
    }

    @Override
    public String metrics() {
        return metrics.scrape();
    }

    @Override
    public Health health() {
        Leadership leadership = log.leadership();
        if (leadership.leading()) {
            return serving(nodeId + " leads in term " + leadership.term());
        }
        if (leadership.leaderId().isEmpty() || leadership.leaderId().equals(nodeId)) {
            return new Health(false, nodeId + " knows no leader: state " + leadership.role());
        }
        return serving(nodeId + " follows " + leadership.leaderId());
    }

    private Health serving(String text) {
        DiskSpace space = disk.get();
        String disk =
                space.isLow()
                        ? "; degraded: disk space is low, %s free".formatted(space.free())
                        : "";
        return new Health(
                true, text + disk + exposure.get().map(each -> "; insecure: " + each).orElse(""));
    }
}
