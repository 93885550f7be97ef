package io.raftlock.cli;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;

import java.util.Locale;
import java.util.Optional;

/**
 * Describes what a membership change is waiting for, and what the operator must do.
 *
 * @param leaderAppliedIndex the leader's applied index when the change began
 */
record ChangeProgress(ChangeGoal goal, StatusReport report, long leaderAppliedIndex) {

    String text() {
        Optional<ReplicatedMembers> members = report.membership().replicated();
        if (members.isEmpty() || report.leader().isEmpty()) {
            return report.split()
                    .map(ClusterSplit::text)
                    .orElse("there is no leader; the change will continue when one is elected");
        }
        return goal.change()
                .intendedVoter()
                .filter(member -> !goal.hasIntendedVoter(members.get()))
                .map(member -> describePendingVoter(member, members.get().stateOf(member.id())))
                .or(() -> goal.removedMember().map(id -> id + " leaves"))
                .orElse("the change is starting");
    }

    private String describePendingVoter(MemberAddresses member, Optional<MemberState> state) {
        if (state.isEmpty()) {
            return "the change is starting";
        }
        return switch (state.get()) {
            case VOTER, LEAVING, AWAITED -> goal.operatorAction().orElse("start " + member.id());
            case JOINING -> describeCatchUp(member);
        };
    }

    private String describeCatchUp(MemberAddresses member) {
        Optional<NodeAnswer> node = report.answerOf(member.id());
        if (node.filter(report::isReachedOnlyByLeader).isPresent()) {
            return member.id() + " is catching up";
        }
        if (node.orElse(null) instanceof NodeAnswer.Down down) {
            return "%s does not answer (%s), so check that it is running"
                    .formatted(member.id(), down.why());
        }
        long appliedIndex = node.map(up -> ((NodeAnswer.Up) up).status().appliedIndex()).orElse(0L);
        return String.format(
                Locale.ROOT,
                "%s is catching up: %,d of %,d entries",
                member.id(),
                appliedIndex,
                Math.max(appliedIndex, leaderAppliedIndex));
    }
}
