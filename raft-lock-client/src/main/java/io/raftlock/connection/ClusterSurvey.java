package io.raftlock.connection;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response.ClusterIdentity;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks the nodes at several addresses which cluster they belong to, for a bounded time. Confined to
 * the client's thread.
 */
final class ClusterSurvey {
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int ROUNDS_IF_MOST_ARE_SILENT = 3;
    private static final int ROUNDS_BEHIND_BALANCER = 6;

    /**
     * With fewer hosts than the smallest redundant cluster has nodes, an address may be a load
     * balancer.
     */
    private static final int SMALLEST_CLUSTER = 3;

    private static final int PROBES_PER_BALANCER = 5;
    private static final int EXTRA_PROBES_PER_ROUND = 2;

    private final ClusterGate.Network network;
    private final Predicate<ClusterSurvey> isDecided;
    private final Consumer<ClusterSurvey> onEnd;
    private final Map<HostPort, Target> targets = new LinkedHashMap<>();
    private final List<Runnable> cleanUps = new ArrayList<>();
    private int finishedRounds;
    private boolean hasEnded;

    ClusterSurvey(
            ClusterGate.Network network,
            Predicate<ClusterSurvey> isDecided,
            Consumer<ClusterSurvey> onEnd) {
        this.network = network;
        this.isDecided = isDecided;
        this.onEnd = onEnd;
    }

    /** Starts the survey, given one node that has already answered. */
    void start(HostPort firstAddress, IdentifiedNode firstNode) {
        network.knownAddresses().forEach(address -> targets.put(address, new Target(address)));
        Target first = targets.computeIfAbsent(firstAddress, Target::new);
        first.nodes.add(firstNode);
        first.probes = first.isIndirect() ? 0 : 1;
        startRound();
    }

    private void startRound() {
        cleanUps.add(new ActiveTimeout(network, ROUND, this::finishRound)::cancel);
        advance();
    }

    private void finishRound() {
        finishedRounds++;
        if (finishedRounds < maxRounds()) {
            startRound();
        } else {
            end();
        }
    }

    /**
     * Waits longer if the missing answers could outvote the others, since an idle foreign node is
     * often the fastest.
     */
    private int maxRounds() {
        if (configured().anyMatch(target -> target.mayBeBalancer() && target.isPending())) {
            return ROUNDS_BEHIND_BALANCER;
        }
        int silent = configured().mapToInt(target -> target.pendingProbes).sum();
        return 2 * silent > configuredHosts() ? ROUNDS_IF_MOST_ARE_SILENT : 1;
    }

    private void advance() {
        if (hasEnded) {
            return;
        }
        if (!isDecided.test(this)) {
            targets.values().forEach(Target::probe);
            if (targets.values().stream().anyMatch(Target::isPending)) {
                return;
            }
        }
        end();
    }

    private void end() {
        cancel();
        onEnd.accept(this);
    }

    void cancel() {
        hasEnded = true;
        cleanUps.forEach(Runnable::run);
        cleanUps.clear();
    }

    /**
     * Returns one identity for each cluster id that was reported, those with the most nodes first.
     */
    List<ClusterIdentity> clusters() {
        Map<String, ClusterIdentity> byId = new LinkedHashMap<>();
        nodes().map(IdentifiedNode::cluster)
                .filter(cluster -> !cluster.id().isEmpty())
                .forEach(cluster -> byId.putIfAbsent(cluster.id(), cluster));
        return byId.values().stream()
                .sorted(Comparator.comparingLong(this::nodeCount).reversed())
                .toList();
    }

    /** Returns how many distinct nodes of the cluster have answered. */
    long nodeCount(ClusterIdentity cluster) {
        return count(nodes(), cluster);
    }

    /** Whether the cluster has so many nodes that the remaining answers cannot outvote it. */
    boolean hasClearMajority(ClusterIdentity cluster) {
        return 2 * nodeCount(cluster) > Math.max(SMALLEST_CLUSTER, configuredHosts());
    }

    /** Whether the cluster answers at more than half of the hosts of the configured endpoints. */
    boolean occupiesEndpoints(ClusterIdentity cluster, int formerMembers) {
        // A load balancer stands for all former members, and one stray backend does not replace
        // them.
        if (configured().anyMatch(Target::mayBeBalancer)
                && 2 * nodeCount(cluster) <= formerMembers) {
            return false;
        }
        return 2
                        * configured()
                                .mapToLong(
                                        target ->
                                                Math.min(
                                                        target.hosts,
                                                        count(target.nodes.stream(), cluster)))
                                .sum()
                > configuredHosts();
    }

    /** Names the cluster and the addresses at which it has answered. */
    String describe(ClusterIdentity cluster) {
        return targets.values().stream()
                .flatMap(target -> target.locationsOf(cluster))
                .distinct()
                .sorted()
                .collect(Collectors.joining(" and ", ClusterPin.describe(cluster) + " at ", ""));
    }

    private Stream<IdentifiedNode> nodes() {
        return targets.values().stream().flatMap(target -> target.nodes.stream());
    }

    private Stream<Target> configured() {
        return targets.values().stream().filter(target -> network.isConfigured(target.address));
    }

    private int configuredHosts() {
        return configured().mapToInt(target -> target.hosts).sum();
    }

    private static long count(Stream<IdentifiedNode> nodes, ClusterIdentity cluster) {
        return nodes.filter(node -> node.cluster().id().equals(cluster.id()))
                .map(IdentifiedNode::nodeId)
                .distinct()
                .count();
    }

    /** One address, and the nodes that have answered there. */
    private final class Target implements ClusterGate.ProbeListener {
        private final HostPort address;
        private final List<IdentifiedNode> nodes = new ArrayList<>();
        private int hosts = 1;
        private int probes;
        private int pendingProbes;

        Target(HostPort address) {
            this.address = address;
        }

        boolean isIndirect() {
            return nodes.stream()
                    .anyMatch(node -> !node.cluster().address().equals(String.valueOf(address)));
        }

        boolean mayBeBalancer() {
            return isIndirect() && configuredHosts() < SMALLEST_CLUSTER;
        }

        Stream<String> locationsOf(ClusterIdentity cluster) {
            return nodes.stream()
                    .map(IdentifiedNode::cluster)
                    .filter(each -> each.id().equals(cluster.id()))
                    .map(each -> ClusterPin.locate(String.valueOf(address), each));
        }

        boolean isPending() {
            return pendingProbes > 0;
        }

        void probe() {
            int wanted =
                    mayBeBalancer()
                            ? PROBES_PER_BALANCER + EXTRA_PROBES_PER_ROUND * finishedRounds
                            : hosts;
            while (probes < wanted) {
                pendingProbes++;
                probes++;
                cleanUps.add(network.probe(address, this));
            }
        }

        @Override
        public void resolved(int hostCount) {
            hosts = Math.max(hosts, Math.min(hostCount, ProtocolLimits.MAX_ADDRESSES));
            advance();
        }

        @Override
        public void ended(@Nullable IdentifiedNode node) {
            pendingProbes--;
            if (node != null) {
                nodes.add(node);
            }
            advance();
        }
    }
}
