package io.raftlock.cli;

import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.MemberView;
import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.server.metrics.ClusterHealth;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The status of a cluster, derived from its nodes' responses. */
record StatusReport(List<NodeAnswer> answers) {
    static final String LEADER = "LEADER";

    StatusReport {
        answers = List.copyOf(answers);
    }

    /** Returns a copy with these answers appended. */
    StatusReport with(List<NodeAnswer> moreAnswers) {
        return new StatusReport(Stream.concat(answers.stream(), moreAnswers.stream()).toList());
    }

    /**
     * Returns a copy without unreachable non-members. Such nodes are queried because a
     * configuration file still lists a removed member until someone edits the file.
     */
    StatusReport withoutFormerMembers() {
        RaftMembership members = membership();
        if (members.replicated().isEmpty()) {
            return this;
        }
        return new StatusReport(
                answers.stream()
                        .filter(
                                node ->
                                        node instanceof NodeAnswer.Up
                                                || members.includes(node).get())
                        .toList());
    }

    /** Returns a message suffix that lists the unreachable nodes and the reasons. */
    String describeUnreachable() {
        String reasons =
                unanswered().stream()
                        .map(node -> node.label() + " (" + node.why() + ")")
                        .collect(Collectors.joining(", "));
        return reasons.isEmpty() ? "" : ": " + reasons;
    }

    /** Explains the failure if the certificates of all nodes were rejected. */
    Optional<String> rejectedCertificates() {
        List<NodeAnswer.Down> down = unanswered();
        return down.size() == answers.size()
                        && down.stream().allMatch(node -> node.kind().isRejectedCertificate())
                ? Optional.of(diagnosis() + describeUnreachable())
                : Optional.empty();
    }

    /** Names the likeliest reason why no leader has answered. */
    String diagnosis() {
        return SearchFailure.diagnosis(
                unanswered().stream().map(NodeAnswer.Down::kind).toList(),
                !nodeStatuses().isEmpty());
    }

    Stream<NodeAnswer.Up> answered() {
        return answers.stream()
                .filter(NodeAnswer.Up.class::isInstance)
                .map(NodeAnswer.Up.class::cast);
    }

    List<NodeAnswer.Down> unanswered() {
        return answers.stream()
                .filter(NodeAnswer.Down.class::isInstance)
                .map(NodeAnswer.Down.class::cast)
                .toList();
    }

    /** Returns the endpoints to query next time. A relay may lead to another node by then. */
    List<Endpoint> endpoints() {
        return answers.stream().map(node -> node.endpoint().through(null)).toList();
    }

    /** Whether the node does not answer this command, although the leader is in contact with it. */
    boolean isReachedOnlyByLeader(NodeAnswer node) {
        return node instanceof NodeAnswer.Down
                && reporter().flatMap(NodeAnswer.Up::view).stream()
                        .flatMap(view -> view.members().stream())
                        .filter(MemberView::isReachable)
                        .anyMatch(view -> view.member().addresses().id().equals(node.name()));
    }

    /** Explains what to do about a node that {@link #isReachedOnlyByLeader}. */
    static String adviceForUnreached(NodeAnswer node) {
        return ("the leader reaches %s, but a node relays only to the leader, so add an address"
                        + " that leads to %s to --endpoints")
                .formatted(node.name(), node.name());
    }

    /** Returns the status of each node that responded. */
    List<NodeStatus> nodeStatuses() {
        return answered().map(NodeAnswer.Up::status).toList();
    }

    /** Returns the clusters that the nodes form, if there is more than one. */
    Optional<ClusterSplit> split() {
        return ClusterSplit.find(answered());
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
    List<Endpoint> unqueriedEndpoints() {
        return clusters().stream()
                .flatMap(cluster -> ReplicatedMembers.newest(cluster.answered()).stream())
                .flatMap(members -> members.unqueriedEndpoints(answers).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns the cluster's health according to the leader, or to the follower that reported the
     * leader. Empty if there is no leader.
     */
    Optional<ClusterHealth> health() {
        return reporter().flatMap(NodeAnswer.Up::health);
    }

    /** Whether the cluster can grant locks. Empty if the leader does not report this. */
    Optional<Boolean> canGrant() {
        if (leader().isEmpty()) {
            return Optional.of(false);
        }
        return reporter().flatMap(NodeAnswer.Up::progress).map(ClusterHealth::canGrant);
    }

    /** Returns the node that has reported the leader, if there is a leader. */
    private Optional<NodeAnswer.Up> reporter() {
        return leader().flatMap(
                        leader ->
                                answered()
                                        .filter(node -> node.name().equals(leader.reporterId()))
                                        .findFirst());
    }

    Optional<NodeAnswer> answerOf(String id) {
        return answers.stream().filter(answer -> answer.name().equals(id)).findFirst();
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
        long term = nodeStatuses().stream().mapToLong(NodeStatus::term).max().orElse(0);
        List<NodeStatus> nodesInTerm =
                nodeStatuses().stream().filter(status -> status.term() == term).toList();
        return nodesInTerm.stream()
                .filter(status -> status.role().equals(LEADER))
                // A new leader reports no leader id until it has applied all earlier entries.
                .filter(status -> status.leaderId().equals(status.nodeId()))
                .findFirst()
                .or(
                        () ->
                                nodesInTerm.stream()
                                        .filter(status -> wasNotQueried(status.leaderId()))
                                        .findFirst())
                .map(status -> new Leader(status.leaderId(), term, status.nodeId()));
    }

    /** Returns how many entries the leader has applied, or 0 if it does not answer. */
    long leaderAppliedIndex() {
        String id = leader().map(Leader::id).orElse("");
        return nodeStatuses().stream()
                .filter(status -> status.nodeId().equals(id))
                .mapToLong(NodeStatus::appliedIndex)
                .max()
                .orElse(0);
    }

    /**
     * Whether the node with this id was definitely not queried. Returns false if an unreachable
     * node has an unknown id, because its id could be the given one.
     */
    private boolean wasNotQueried(String id) {
        return !id.isEmpty()
                && answers.stream()
                        .map(NodeAnswer::name)
                        .noneMatch(name -> name.isEmpty() || name.equals(id));
    }

    RaftMembership membership() {
        if (split().isPresent()) {
            return new RaftMembership(answers, List.of(), Optional.empty());
        }
        List<String> addressesInLeaderLog =
                leader().map(Leader::id)
                        .flatMap(this::answerOf)
                        .map(RaftMembership::membersInLogOf)
                        .orElse(List.of());
        return new RaftMembership(
                answers, addressesInLeaderLog, ReplicatedMembers.newest(answered()));
    }

    /** Returns a line for each log index at which nodes of one cluster have different states. */
    List<String> replicaDifferences() {
        return clusters().stream().flatMap(cluster -> cluster.digestMismatches().stream()).toList();
    }

    private List<String> digestMismatches() {
        Map<Long, List<NodeStatus>> byIndex =
                nodeStatuses().stream()
                        .collect(
                                Collectors.groupingBy(
                                        NodeStatus::appliedIndex,
                                        TreeMap::new,
                                        Collectors.toList()));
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
     * Returns the details of a node whose {@code hold-format} setting keeps the log in an older
     * format. Empty if there is no such node, or if another node already reports a higher format.
     */
    Optional<Response.NodeInfo> pendingUpgrade() {
        List<Response.NodeInfo> nodes = answered().flatMap(node -> node.info().stream()).toList();
        int format = nodes.stream().mapToInt(Response.NodeInfo::format).max().orElse(0);
        return nodes.stream()
                .filter(node -> node.isFormatHeld() && node.format() == format)
                .findFirst();
    }

    /** Returns the safety rules that wait for the {@link #pendingUpgrade}. */
    List<SafetyRule> safetyRulesOff() {
        return pendingUpgrade().map(node -> SafetyRule.offIn(node.format())).orElse(List.of());
    }

    /** Whether some nodes answer, and none of them is a member of a cluster. */
    boolean hasNoMembers() {
        return !nodeStatuses().isEmpty() && answered().allMatch(NodeAnswer.Up::isWaitingToJoin);
    }
}
