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
record Split(List<List<Answer.Up>> clusters) {
    /**
     * Detects a split by comparing cluster ids, or leaders and members for nodes that report no
     * cluster id.
     */
    static Optional<Split> find(List<Answer> answers) {
        List<Answer.Up> nodes =
                answers.stream()
                        .filter(Answer.Up.class::isInstance)
                        .map(Answer.Up.class::cast)
                        .toList();
        Map<String, List<Answer.Up>> byId =
                nodes.stream()
                        .filter(node -> !node.clusterId().isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        Answer.Up::clusterId,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        return byId.size() > 1
                ? Optional.of(new Split(List.copyOf(byId.values())))
                : findByLeaders(nodes.stream().filter(node -> !node.isNotStarted()).toList());
    }

    private static Optional<Split> findByLeaders(List<Answer.Up> nodes) {
        for (Answer.Up leader : nodes) {
            if (leader.leads() && nodes.stream().anyMatch(node -> isForeign(node, leader))) {
                Map<Boolean, List<Answer.Up>> sides =
                        nodes.stream()
                                .collect(Collectors.partitioningBy(node -> follows(node, leader)));
                return Optional.of(
                        new Split(
                                List.of(
                                        sides.getOrDefault(true, List.of()),
                                        sides.getOrDefault(false, List.of()))));
            }
        }
        return Optional.empty();
    }

    private static boolean follows(Answer.Up node, Answer.Up leader) {
        return node.name().equals(leader.name()) || node.status().leaderId().equals(leader.name());
    }

    /**
     * Whether the node belongs to a different cluster than the leader. A deposed leader of the same
     * cluster may still claim to lead, but it has an older term than its successor, and each is in
     * the other's log. An {@link MemberState#AWAITED} member has no log at all, so it cannot
     * consider itself a voter.
     */
    private static boolean isForeign(Answer.Up node, Answer.Up leader) {
        if (follows(node, leader)
                || !(node.clusterId().isEmpty() || leader.clusterId().isEmpty())) {
            return false;
        }
        if (node.leads()) {
            return node.status().term() == leader.status().term()
                    || isVoter(node, leader).equals(Optional.of(false));
        }
        return isVoter(node, node).orElse(false)
                && ReplicatedMembers.newest(List.of(leader))
                        .flatMap(members -> members.stateOf(node.name()))
                        .equals(Optional.of(MemberState.AWAITED));
    }

    /** Whether the node is a voter according to the observer's log; empty if unknown. */
    private static Optional<Boolean> isVoter(Answer.Up node, Answer.Up observer) {
        return observer.members()
                .map(Members::addresses)
                .filter(voters -> !node.raftAddress().isEmpty())
                .map(voters -> voters.contains(node.raftAddress()));
    }

    /** Says which nodes form which cluster, and what to do. */
    String text() {
        return ("the nodes belong to %d different clusters, each of which can grant the same lock (%s):"
                        + " stop the nodes of all but one, or correct the addresses if the clusters are meant to be separate")
                .formatted(
                        clusters.size(),
                        clusters.stream().map(Split::text).collect(Collectors.joining("; ")));
    }

    private static String text(List<Answer.Up> cluster) {
        String nodes =
                cluster.stream()
                        .map(node -> node.name() + " at " + node.endpoint().address())
                        .collect(Collectors.joining(", "));
        return nodes + id(cluster).map(id -> " in cluster " + id).orElse("");
    }

    /** Returns the id of the cluster, if any of its nodes reports it. */
    static Optional<String> id(List<Answer.Up> cluster) {
        return cluster.stream().map(Answer.Up::clusterId).filter(id -> !id.isEmpty()).findFirst();
    }
}
