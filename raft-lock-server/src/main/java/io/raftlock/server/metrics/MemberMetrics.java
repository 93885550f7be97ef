package io.raftlock.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.raftlock.protocol.Response.ClusterView;

import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of the cluster's members, as this node sees them.
 *
 * @param name the configured cluster name
 */
record MemberMetrics(String name, Supplier<ClusterView> view, Supplier<ClusterHealth> health)
        implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "raftlock.voters", "Members that vote", ClusterHealth::voters);
        gauge(
                registry,
                "raftlock.awaited.members",
                "Members that are not voters yet",
                ClusterHealth::awaited);
        gauge(
                registry,
                "raftlock.failure.tolerance",
                "How many more voters may fail before the majority is lost",
                ClusterHealth::failureTolerance);
        gauge(
                registry,
                "raftlock.configured.failure.tolerance",
                "The failure tolerance when all members are running and can vote",
                ClusterHealth::configuredFailureTolerance);
        gauge(
                registry,
                "raftlock.client.address.mismatches",
                "Members whose configuration has a client address that differs from the cluster's",
                clusterHealth -> clusterHealth.addressMismatches().size());
        gauge(
                registry,
                "raftlock.can.grant",
                "1 while the cluster can grant locks, as this node sees it",
                clusterHealth -> clusterHealth.unavailability().isEmpty() ? 1 : 0);
        gauge(
                registry,
                "raftlock.grace.remaining.seconds",
                "Time remaining in the restore grace period",
                clusterHealth -> (double) clusterHealth.progress().graceLeftMillis() / 1e3);
    }

    private void gauge(
            MeterRegistry registry,
            String metric,
            String help,
            ToDoubleFunction<ClusterHealth> value) {
        Gauge.builder(metric, () -> value.applyAsDouble(health.get()))
                .description(help)
                .register(registry);
    }

    /**
     * Returns the gauge that identifies the cluster. It has no sample until the node knows the
     * cluster id.
     */
    GaugeSnapshot cluster() {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder()
                        .name("raftlock_cluster")
                        .help("Always 1; the labels have the name and the id of the cluster");
        String id = view.get().clusterId();
        if (!id.isEmpty()) {
            gauge.dataPoint(
                    new GaugeDataPointSnapshot(
                            1, Labels.of("cluster_id", id, "cluster_name", name), null));
        }
        return gauge.build();
    }
}
