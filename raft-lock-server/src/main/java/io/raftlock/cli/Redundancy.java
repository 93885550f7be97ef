package io.raftlock.cli;

import io.raftlock.protocol.MemberState;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks that a node has caught up with the leader, and that the cluster can lose one more node.
 *
 * @param before an earlier report, which sets the applied index to reach
 * @param now a later report, in which a node must have reached that index
 */
record Redundancy(StatusReport before, StatusReport now) {

    /** Returns why it is not yet safe to restart the next node, or empty if it is safe. */
    Optional<String> obstacle(Answer node) {
        if (now.leader().isEmpty()) {
            return Optional.of(now.split().map(Split::text).orElse("there is no leader"));
        }
        return problem(node)
                .map(why -> "%s %s".formatted(node.label(), why))
                .or(this::majorityRisk);
    }

    private Optional<String> majorityRisk() {
        List<Answer> members = now.answers().stream().filter(this::isMember).toList();
        int size = sizeOfCluster(members);
        int majority = size / 2 + 1;
        long caughtUpCount = members.stream().filter(node -> problem(node).isEmpty()).count();
        if (size == 1 || caughtUpCount > majority) {
            return Optional.empty();
        }
        List<String> problems = new ArrayList<>();
        for (Answer member : members) {
            problem(member).ifPresent(why -> problems.add(member.label() + " " + why));
        }
        if (members.size() < size) {
            problems.add("%d members were not asked".formatted(size - members.size()));
        }
        return Optional.of(
                "the loss of one more node would cost the majority: "
                        + problems.stream().collect(Collectors.joining("; ")));
    }

    /**
     * Returns the cluster size. It includes joining members, so that no node is stopped while the
     * cluster is growing.
     */
    private int sizeOfCluster(List<Answer> members) {
        return now.membership()
                .replicated()
                .map(replicated -> replicated.ids().size())
                .orElse(Math.max(members.size(), now.membership().inLeaderLog().size()));
    }

    private boolean isMember(Answer node) {
        return now.membership().includes(node).orElse(true);
    }

    /** Returns why the node does not count toward a majority; empty if it does. */
    private Optional<String> problem(Answer node) {
        if (!isMember(node)) {
            return Optional.of("is not a member");
        }
        if (node instanceof Answer.Down down) {
            return Optional.of("does not answer (%s)".formatted(down.why()));
        }
        Optional<MemberState> state = now.membership().stateOf(node);
        if (state.isPresent() && state.get() != MemberState.VOTER) {
            return Optional.of("is %s".formatted(state.get()));
        }
        if (now.health()
                .filter(health -> health.progress().behind().contains(node.name()))
                .isPresent()) {
            return Optional.of("is stalled or far behind");
        }
        long appliedIndex = ((Answer.Up) node).appliedIndex();
        return appliedIndex >= targetAppliedIndex()
                ? Optional.empty()
                : Optional.of(
                        "has applied %d of %d entries"
                                .formatted(appliedIndex, targetAppliedIndex()));
    }

    /**
     * Returns the highest applied index in the earlier report. Non-members are ignored, because
     * their indexes may belong to another cluster's log.
     */
    private long targetAppliedIndex() {
        return before.answers().stream()
                .filter(this::isMember)
                .filter(Answer.Up.class::isInstance)
                .mapToLong(node -> ((Answer.Up) node).appliedIndex())
                .max()
                .orElse(0);
    }
}
