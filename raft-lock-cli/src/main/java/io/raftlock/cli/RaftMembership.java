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
 * @param answers the results of querying the nodes for their status
 * @param addressesInLeaderLog the raft addresses of the members in the leader's log; empty if
 *     unknown
 * @param replicated the membership in the replicated state, with ids and client addresses; empty if
 *     a new cluster has not recorded it yet
 */
record RaftMembership(
        List<NodeAnswer> answers,
        List<String> addressesInLeaderLog,
        Optional<ReplicatedMembers> replicated) {

    static List<String> membersInLogOf(NodeAnswer answer) {
        return answer instanceof NodeAnswer.Up up
                ? up.members().map(Members::addresses).orElse(List.of())
                : List.of();
    }

    /**
     * Whether the node is a member according to the first available source: the replicated
     * membership, the leader's log, or the node's own log. Empty if none is available.
     */
    Optional<Boolean> includes(NodeAnswer node) {
        if (replicated.isPresent()) {
            return Optional.of(replicated.get().entryOf(node).isPresent());
        }
        List<String> members =
                addressesInLeaderLog.isEmpty() ? membersInLogOf(node) : addressesInLeaderLog;
        return members.isEmpty() || node.raftAddress().isEmpty()
                ? Optional.empty()
                : Optional.of(members.contains(node.raftAddress()));
    }

    /** Returns the node's membership state, or empty if the cluster does not report one. */
    Optional<MemberState> stateOf(NodeAnswer node) {
        return replicated.flatMap(members -> members.entryOf(node)).map(Member::state);
    }

    /** Returns the nodes that were asked but are not members. */
    List<NodeAnswer> nonMembers() {
        return answers.stream().filter(node -> !includes(node).orElse(true)).toList();
    }

    /**
     * Returns the raft addresses of members that cannot be queried, because neither the
     * configuration nor the cluster has their client addresses. Empty if the raft address of any
     * queried endpoint is unknown.
     */
    List<String> unqueryableAddresses() {
        if (replicated.isPresent()
                || answers.stream().anyMatch(node -> node.endpoint().raftAddress().isEmpty())) {
            return List.of();
        }
        List<String> queriedAddresses = answers.stream().map(NodeAnswer::raftAddress).toList();
        return addressesInLeaderLog.stream()
                .filter(member -> !queriedAddresses.contains(member))
                .toList();
    }

    /** Returns a line for each difference between the nodes that were asked and the members. */
    List<String> differences() {
        List<String> lines = new ArrayList<>();
        for (NodeAnswer node : nonMembers()) {
            lines.add(describeNonMember(node));
        }
        for (String address : unqueryableAddresses()) {
            lines.add(
                    "the log has a member at %s, which is missing from the configuration"
                            .formatted(address));
        }
        return lines;
    }

    private String describeNonMember(NodeAnswer node) {
        if (node instanceof NodeAnswer.Up up && up.isWaitingToJoin()) {
            boolean isIdInUse =
                    replicated.filter(members -> members.ids().contains(node.name())).isPresent();
            if (isIdInUse && addressesInLeaderLog.isEmpty()) {
                return "%s has moved, and \"members update\" needs a leader: start the other members, or if most have moved, use \"raft-lock recover\" (docs/operate/runbook.md)"
                        .formatted(node.label());
            }
            return "%s is waiting to be added: raft-lock members %s %s --raft %s --client %s"
                    .formatted(
                            node.label(),
                            isIdInUse ? "update" : "add",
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
