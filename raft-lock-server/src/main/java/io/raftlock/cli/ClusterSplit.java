package io.raftlock.cli;

import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.Members;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Nodes that were expected to form one cluster, but form several.
 *
 * @param clusters the nodes grouped by cluster; there are at least two groups
 */
record ClusterSplit(List<List<NodeAnswer.Up>> clusters) {
    /**
     * Detects a split by comparing cluster ids. Nodes that report no cluster id are compared by
     * their leaders and members instead.
     */
    static Optional<ClusterSplit> find(List<NodeAnswer> answers) {
        List<NodeAnswer.Up> nodes =
                answers.stream()
                        .filter(NodeAnswer.Up.class::isInstance)
                        .map(NodeAnswer.Up.class::cast)
                        .toList();
        Map<String, List<NodeAnswer.Up>> byId =
                nodes.stream()
                        .filter(node -> !node.clusterId().isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        NodeAnswer.Up::clusterId,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        return byId.size() > 1
                ? Optional.of(new ClusterSplit(List.copyOf(byId.values())))
                : findByLeaders(nodes.stream().filter(node -> !node.isWaitingToJoin()).toList());
    }

    private static Optional<ClusterSplit> findByLeaders(List<NodeAnswer.Up> nodes) {
        for (NodeAnswer.Up leader : nodes) {
            if (leader.claimsLeadership()
                    && nodes.stream().anyMatch(node -> isInOtherCluster(node, leader))) {
                Map<Boolean, List<NodeAnswer.Up>> byFollowsLeader =
                        nodes.stream()
                                .collect(Collectors.partitioningBy(node -> follows(node, leader)));
                return Optional.of(
                        new ClusterSplit(
                                List.of(
                                        byFollowsLeader.getOrDefault(true, List.of()),
                                        byFollowsLeader.getOrDefault(false, List.of()))));
            }
        }
        return Optional.empty();
    }

    private static boolean follows(NodeAnswer.Up node, NodeAnswer.Up leader) {
        return node.name().equals(leader.name()) || node.status().leaderId().equals(leader.name());
    }

    /**
     * Whether the node belongs to a different cluster than the leader, for cases in which one of
     * them reports no cluster id.
     */
    private static boolean isInOtherCluster(NodeAnswer.Up node, NodeAnswer.Up leader) {
        if (follows(node, leader)
                || !(node.clusterId().isEmpty() || leader.clusterId().isEmpty())) {
            return false;
        }
        // Two nodes of one cluster can both claim to lead if one has been deposed. But then their
        // terms differ, and each is a voter in the other's log.
        if (node.claimsLeadership()) {
            return node.status().term() == leader.status().term()
                    || isVoterAccordingTo(node, leader).equals(Optional.of(false));
        }
        // A member that the leader is still waiting for (AWAITED) has not joined its cluster yet.
        // If such a node considers itself a voter, its log must come from another cluster.
        return isVoterAccordingTo(node, node).orElse(false)
                && ReplicatedMembers.newest(List.of(leader))
                        .flatMap(members -> members.stateOf(node.name()))
                        .equals(Optional.of(MemberState.AWAITED));
    }

    /** Whether the node is a voter according to the observer's log; empty if unknown. */
    private static Optional<Boolean> isVoterAccordingTo(
            NodeAnswer.Up node, NodeAnswer.Up observer) {
        return observer.members()
                .map(Members::addresses)
                .filter(voters -> !node.raftAddress().isEmpty())
                .map(voters -> voters.contains(node.raftAddress()));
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
        return nodes + id(cluster).map(id -> " in cluster " + id).orElse("");
    }

    /** Returns the id of the cluster, if any of its nodes reports it. */
    static Optional<String> id(List<NodeAnswer.Up> cluster) {
        return cluster.stream()
                .map(NodeAnswer.Up::clusterId)
                .filter(id -> !id.isEmpty())
                .findFirst();
    }
}
