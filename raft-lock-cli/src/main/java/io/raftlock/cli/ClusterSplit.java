package io.raftlock.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Nodes that were expected to form one cluster, but form several.
 *
 * @param clusters the nodes grouped by cluster; there are at least two groups
 */
record ClusterSplit(List<List<NodeAnswer.Up>> clusters) {
    /** Detects a split by comparing cluster ids. A node that has no id yet is in no group. */
    static Optional<ClusterSplit> find(Stream<NodeAnswer.Up> nodes) {
        Map<String, List<NodeAnswer.Up>> byId =
                nodes.filter(node -> !node.clusterId().isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        NodeAnswer.Up::clusterId,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        return byId.size() > 1
                ? Optional.of(new ClusterSplit(List.copyOf(byId.values())))
                : Optional.empty();
    }

    /** Says which nodes form which cluster, and what to do. */
    String text() {
        return ("the nodes belong to %d different clusters, each of which can grant the same lock (%s):"
                        + " stop the nodes of all but one, or correct the addresses or pass --cluster ID if the clusters are meant to be separate")
                .formatted(
                        clusters.size(),
                        clusters.stream()
                                .map(ClusterSplit::text)
                                .collect(Collectors.joining("; ")));
    }

    private static String text(List<NodeAnswer.Up> cluster) {
        String nodes =
                cluster.stream()
                        .map(node -> node.name() + " at " + node.endpoint().address())
                        .collect(Collectors.joining(", "));
        return nodes + " in cluster " + cluster.get(0).clusterId();
    }
}
