package io.raftlock.cli;

import io.raftlock.protocol.MemberState;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a node has caught up with the leader, and that the cluster can lose one more node.
 *
 * @param previousReport an earlier report, whose highest applied index a node must reach to count
 *     as caught up
 * @param currentReport a later report, which shows whether each node has reached that index
 */
record Redundancy(StatusReport previousReport, StatusReport currentReport) {

    /** Returns why it is not yet safe to restart the next node, or empty if it is safe. */
    Optional<String> whyUnsafe(NodeAnswer node) {
        if (currentReport.leader().isEmpty() && !hasLostData(node)) {
            return Optional.of(
                    currentReport
                            .split()
                            .map(ClusterSplit::text)
                            .orElse("there is no leader" + currentReport.describeUnreachable()));
        }
        return whyNotCounted(node)
                .map(why -> "%s %s".formatted(node.label(), why))
                .or(this::majorityRisk);
    }

    /**
     * Returns why losing one more node would cost the majority. Empty if it would not, or if the
     * cluster has only one node.
     */
    private Optional<String> majorityRisk() {
        List<NodeAnswer> members = currentReport.answers().stream().filter(this::isMember).toList();
        int size = clusterSize(members);
        int majority = size / 2 + 1;
        long caughtUpCount = members.stream().filter(node -> whyNotCounted(node).isEmpty()).count();
        if (size == 1 || caughtUpCount > majority) {
            return Optional.empty();
        }
        List<String> problems = new ArrayList<>();
        for (NodeAnswer member : members) {
            whyNotCounted(member).ifPresent(why -> problems.add(member.label() + " " + why));
        }
        if (members.size() < size) {
            problems.add("%d members were not asked".formatted(size - members.size()));
        }
        if (problems.isEmpty()) {
            problems.add("the cluster has only %d members, so add another".formatted(size));
        }
        return Optional.of(
                "the loss of one more node would cost the majority: "
                        + String.join("; ", problems));
    }

    /**
     * Returns the cluster size. It includes joining members, so that no node is stopped while the
     * cluster is growing.
     */
    private int clusterSize(List<NodeAnswer> members) {
        return currentReport
                .membership()
                .replicated()
                .map(replicated -> replicated.ids().size())
                .orElse(
                        Math.max(
                                members.size(),
                                currentReport.membership().addressesInLeaderLog().size()));
    }

    private static boolean hasLostData(NodeAnswer node) {
        return node instanceof NodeAnswer.Up up && up.hasLostData();
    }

    private boolean isMember(NodeAnswer node) {
        return currentReport.membership().includes(node).orElse(true);
    }

    /** Returns why the node does not count toward a majority; empty if it does. */
    private Optional<String> whyNotCounted(NodeAnswer node) {
        if (hasLostData(node)) {
            return Optional.of(
                    "has lost its files (see \"Files were deleted\" in docs/operate/runbook.md)");
        }
        if (!isMember(node)) {
            return Optional.of("is not a member");
        }
        if (node instanceof NodeAnswer.Down down) {
            return Optional.of(
                    "does not answer (%s)".formatted(down.why())
                            + (currentReport.isReachedOnlyByLeader(node)
                                    ? ": " + StatusReport.adviceForUnreached(node)
                                    : ""));
        }
        Optional<MemberState> state = currentReport.membership().stateOf(node);
        if (state.isPresent() && state.get() != MemberState.VOTER) {
            return Optional.of("is %s".formatted(state.get()));
        }
        if (currentReport
                .health()
                .filter(health -> health.progress().behind().contains(node.name()))
                .isPresent()) {
            return Optional.of("is stalled or far behind");
        }
        long appliedIndex = ((NodeAnswer.Up) node).appliedIndex();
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
        return previousReport
                .answered()
                .filter(this::isMember)
                .mapToLong(NodeAnswer.Up::appliedIndex)
                .max()
                .orElse(0);
    }
}
