package io.raftlock.cli;

import io.raftlock.protocol.Response.NodeStatus;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The status of a cluster, by the answers of its nodes. */
record StatusReport(List<Answer> answers) {
    static final String LEADER = "LEADER";

    StatusReport {
        answers = List.copyOf(answers);
    }

    /** Returns the report with further answers. */
    StatusReport with(List<Answer> further) {
        return new StatusReport(Stream.concat(answers.stream(), further.stream()).toList());
    }

    /**
     * Returns the report without the nodes that were asked, do not answer and are no members: a
     * configuration names removed ones until somebody edits it.
     */
    StatusReport withoutFormerMembers() {
        LoggedMembers members = membership();
        if (members.named().isEmpty()) {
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

    List<NodeStatus> up() {
        return answers.stream()
                .filter(Answer.Up.class::isInstance)
                .map(answer -> ((Answer.Up) answer).status())
                .toList();
    }

    /**
     * Returns the leader of the highest term that any node knows, if it answers that it leads and
     * is ready. If it was not asked, the answer of a follower will do.
     */
    Optional<Leader> leader() {
        long term = up().stream().mapToLong(NodeStatus::term).max().orElse(0);
        List<NodeStatus> current = up().stream().filter(status -> status.term() == term).toList();
        return current.stream()
                .filter(status -> status.role().equals(LEADER))
                // After its election it names no leader until it has applied all earlier entries.
                .filter(status -> status.leaderId().equals(status.nodeId()))
                .findFirst()
                .or(
                        () ->
                                current.stream()
                                        .filter(status -> wasNotAsked(status.leaderId()))
                                        .findFirst())
                .map(status -> new Leader(status.leaderId(), term, status.nodeId()));
    }

    /** Returns how many entries the leader has applied, or 0 if it does not answer. */
    long leaderApplied() {
        String id = leader().map(Leader::id).orElse("");
        return up().stream()
                .filter(status -> status.nodeId().equals(id))
                .mapToLong(NodeStatus::appliedIndex)
                .max()
                .orElse(0);
    }

    /** A node without an id has not answered, and may be the one. */
    private boolean wasNotAsked(String id) {
        return !id.isEmpty()
                && answers.stream()
                        .map(Answer::name)
                        .noneMatch(name -> name.isEmpty() || name.equals(id));
    }

    LoggedMembers membership() {
        return LoggedMembers.of(answers, leader());
    }

    /** Returns a line for each log index at which nodes have different states. */
    List<String> differences() {
        TreeMap<Long, List<NodeStatus>> byIndex = new TreeMap<>();
        for (NodeStatus status : up()) {
            byIndex.computeIfAbsent(status.appliedIndex(), index -> new ArrayList<>()).add(status);
        }
        return byIndex.values().stream()
                .filter(same -> same.stream().map(NodeStatus::digest).distinct().count() > 1)
                .map(
                        same ->
                                "replicas differ at index %d: %s"
                                        .formatted(
                                                same.get(0).appliedIndex(),
                                                same.stream().map(NodeStatus::nodeId).toList()))
                .toList();
    }
}
