package io.raftlock.cli;

import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.MemberView;
import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.server.metrics.ClusterHealth;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The status of a cluster, derived from its nodes' responses. */
record StatusReport(List<Answer> answers) {
    static final String LEADER = "LEADER";

    StatusReport {
        answers = List.copyOf(answers);
    }

    /** Returns a copy with these answers appended. */
    StatusReport with(List<Answer> moreAnswers) {
        return new StatusReport(Stream.concat(answers.stream(), moreAnswers.stream()).toList());
    }

    /**
     * Returns a copy without unreachable non-members. A configuration file lists removed members
     * until someone edits it.
     */
    StatusReport withoutFormerMembers() {
        LoggedMembers members = membership();
        if (members.replicated().isEmpty()) {
            return this;
        }
        return new StatusReport(
                answers.stream()
                        .filter(node -> node instanceof Answer.Up || members.includes(node).get())
                        .toList());
    }

    List<Endpoint> endpoints() {
        return answers.stream().map(Answer::endpoint).toList();
    }

    /** Returns the status of each node that responded. */
    List<NodeStatus> up() {
        return answers.stream()
                .filter(Answer.Up.class::isInstance)
                .map(answer -> ((Answer.Up) answer).status())
                .toList();
    }

    /** Returns the clusters that the nodes form, if there is more than one. */
    Optional<Split> split() {
        return Split.find(answers);
    }

    /** Returns a report for each cluster. */
    private List<StatusReport> clusters() {
        return split().map(
                        split ->
                                split.clusters().stream()
                                        .map(nodes -> new StatusReport(List.copyOf(nodes)))
                                        .toList())
                .orElse(List.of(this));
    }

    /** Returns the endpoints of the known members that have not been queried yet. */
    List<Endpoint> unqueried() {
        return clusters().stream()
                .flatMap(cluster -> ReplicatedMembers.newest(cluster.answers()).stream())
                .flatMap(members -> members.unqueried(answers).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns the cluster's health according to the leader, or to the follower that reported the
     * leader. Older versions do not report health; for them, the nodes that responded count as
     * reachable. Empty if there is no leader.
     */
    Optional<ClusterHealth> health() {
        return leader().flatMap(
                        leader ->
                                sourceOf(leader)
                                        .flatMap(Answer.Up::health)
                                        .or(() -> observedMemberViews().map(ClusterHealth::new)));
    }

    /** Whether the cluster can grant locks. Empty if its leader is too old or too slow to say. */
    Optional<Boolean> canGrant() {
        if (leader().isEmpty()) {
            return Optional.of(false);
        }
        return leader().flatMap(this::sourceOf)
                .flatMap(Answer.Up::progress)
                .map(ClusterHealth::canGrant);
    }

    private Optional<Answer.Up> sourceOf(Leader leader) {
        return answers.stream()
                .filter(node -> node instanceof Answer.Up && node.name().equals(leader.source()))
                .map(Answer.Up.class::cast)
                .findFirst();
    }

    private Optional<List<MemberView>> observedMemberViews() {
        return membership()
                .replicated()
                .map(
                        replicated ->
                                replicated.entries().stream()
                                        .map(
                                                member ->
                                                        new MemberView(
                                                                member,
                                                                isRunning(member.addresses().id()),
                                                                ""))
                                        .toList());
    }

    private boolean isRunning(String id) {
        return answers.stream()
                .anyMatch(
                        node ->
                                node instanceof Answer.Up up
                                        && up.name().equals(id)
                                        && !up.isNotStarted());
    }

    /**
     * Returns the leader of the highest known term, if it confirms that it is the leader and is
     * ready. If the leader was not queried, a follower's report is enough. Empty if the nodes
     * belong to different clusters.
     */
    Optional<Leader> leader() {
        if (split().isPresent()) {
            return Optional.empty();
        }
        long term = up().stream().mapToLong(NodeStatus::term).max().orElse(0);
        List<NodeStatus> nodesInTerm =
                up().stream().filter(status -> status.term() == term).toList();
        return nodesInTerm.stream()
                .filter(status -> status.role().equals(LEADER))
                // A new leader reports no leader id until it has applied all earlier entries.
                .filter(status -> status.leaderId().equals(status.nodeId()))
                .findFirst()
                .or(
                        () ->
                                nodesInTerm.stream()
                                        .filter(status -> wasNotAsked(status.leaderId()))
                                        .findFirst())
                .map(status -> new Leader(status.leaderId(), term, status.nodeId()));
    }

    /** Returns how many entries the leader has applied, or 0 if it does not answer. */
    long leaderAppliedIndex() {
        String id = leader().map(Leader::id).orElse("");
        return up().stream()
                .filter(status -> status.nodeId().equals(id))
                .mapToLong(NodeStatus::appliedIndex)
                .max()
                .orElse(0);
    }

    /**
     * Whether this node was definitely not queried. An unreachable node with an unknown id could be
     * any node.
     */
    private boolean wasNotAsked(String id) {
        return !id.isEmpty()
                && answers.stream()
                        .map(Answer::name)
                        .noneMatch(name -> name.isEmpty() || name.equals(id));
    }

    LoggedMembers membership() {
        return split().isPresent()
                ? new LoggedMembers(answers, List.of(), Optional.empty())
                : LoggedMembers.of(answers, leader());
    }

    /** Returns a line for each log index at which nodes of one cluster have different states. */
    List<String> differences() {
        return clusters().stream()
                .flatMap(cluster -> cluster.differentReplicas().stream())
                .toList();
    }

    private List<String> differentReplicas() {
        TreeMap<Long, List<NodeStatus>> byIndex = new TreeMap<>();
        for (NodeStatus status : up()) {
            byIndex.computeIfAbsent(status.appliedIndex(), index -> new ArrayList<>()).add(status);
        }
        return byIndex.values().stream()
                .filter(
                        nodesAtIndex ->
                                nodesAtIndex.stream().map(NodeStatus::digest).distinct().count()
                                        > 1)
                .map(
                        nodesAtIndex ->
                                "replicas differ at index %d: %s"
                                        .formatted(
                                                nodesAtIndex.get(0).appliedIndex(),
                                                nodesAtIndex.stream()
                                                        .map(NodeStatus::nodeId)
                                                        .toList()))
                .toList();
    }

    /**
     * Returns the details of a node that is keeping an older log format because of {@code
     * hold-format}, unless another node reports a higher format.
     */
    Optional<Response.NodeInfo> pendingUpgrade() {
        List<Response.NodeInfo> nodes =
                answers().stream()
                        .flatMap(
                                node ->
                                        node instanceof Answer.Up up
                                                ? up.info().stream()
                                                : Stream.empty())
                        .toList();
        int format = nodes.stream().mapToInt(Response.NodeInfo::format).max().orElse(0);
        return nodes.stream()
                .filter(node -> node.isFormatHeld() && node.format() == format)
                .findFirst();
    }
}
