package io.raftlock.cli;

import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.Member;
import io.raftlock.protocol.Response.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The members according to the Raft log. The log is authoritative; configuration files may differ.
 *
 * @param inLeaderLog the raft addresses of the members in the leader's log; empty if unknown
 * @param replicated the replicated membership; empty if some nodes run an older version
 */
record LoggedMembers(
        List<Answer> answers, List<String> inLeaderLog, Optional<ReplicatedMembers> replicated) {

    static LoggedMembers of(List<Answer> answers, Optional<Leader> leader) {
        return new LoggedMembers(
                answers,
                leader.flatMap(knownLeader -> answerOf(knownLeader.id(), answers))
                        .map(LoggedMembers::membersInLogOf)
                        .orElse(List.of()),
                ReplicatedMembers.newest(answers));
    }

    private static Optional<Answer> answerOf(String id, List<Answer> answers) {
        return answers.stream().filter(answer -> answer.name().equals(id)).findFirst();
    }

    private static List<String> membersInLogOf(Answer answer) {
        return answer instanceof Answer.Up up
                ? up.members().map(Members::addresses).orElse(List.of())
                : List.of();
    }

    /**
     * Whether the node is a member according to the first available source: the replicated
     * membership, the leader's log, or the node's own log. Empty if none is available.
     */
    Optional<Boolean> includes(Answer node) {
        if (replicated.isPresent()) {
            return Optional.of(replicated.get().entryOf(node).isPresent());
        }
        List<String> members = inLeaderLog.isEmpty() ? membersInLogOf(node) : inLeaderLog;
        return members.isEmpty() || node.raftAddress().isEmpty()
                ? Optional.empty()
                : Optional.of(members.contains(node.raftAddress()));
    }

    /** Returns the node's membership state, or empty if the cluster does not report one. */
    Optional<MemberState> stateOf(Answer node) {
        return replicated.flatMap(members -> members.entryOf(node)).map(Member::state);
    }

    /** Returns the nodes that were asked but are not members. */
    List<Answer> nonMembers() {
        return answers.stream().filter(node -> !includes(node).orElse(true)).toList();
    }

    /**
     * Returns the raft addresses of members that cannot be queried, because neither the
     * configuration nor the cluster has their client addresses.
     */
    List<String> missing() {
        if (replicated.isPresent()
                || answers.stream().anyMatch(node -> node.endpoint().raftAddress().isEmpty())) {
            return List.of();
        }
        List<String> queriedAddresses = answers.stream().map(Answer::raftAddress).toList();
        return inLeaderLog.stream().filter(member -> !queriedAddresses.contains(member)).toList();
    }

    /** Returns a line for each difference between the nodes that were asked and the members. */
    List<String> differences() {
        List<String> lines = new ArrayList<>();
        for (Answer node : nonMembers()) {
            lines.add(difference(node));
        }
        for (String address : missing()) {
            lines.add(
                    "the log has a member at %s, which is missing from the configuration"
                            .formatted(address));
        }
        return lines;
    }

    private String difference(Answer node) {
        if (node instanceof Answer.Up up && up.isNotStarted()) {
            boolean isKnown =
                    replicated.filter(members -> members.ids().contains(node.name())).isPresent();
            return "%s is waiting to be added: raft-lock members %s %s --raft %s --client %s"
                    .formatted(
                            node.label(),
                            isKnown ? "update" : "add",
                            node.label(),
                            node.raftAddress(),
                            node.endpoint().address());
        }
        if (replicated.isEmpty()) {
            return "%s is not a member: the log has none at %s"
                    .formatted(node.label(), node.raftAddress());
        }
        return replicated.get().ids().contains(node.name())
                ? "%s is running at %s, but is a member at another address: restart it there"
                        .formatted(node.label(), node.raftAddress())
                : "%s is running, but is not a member: stop it, unless it belongs to another cluster"
                        .formatted(node.label());
    }
}
