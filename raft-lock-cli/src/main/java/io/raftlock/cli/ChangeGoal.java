package io.raftlock.cli;

import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response.Member;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The intended result of a membership change.
 *
 * @param initialMembers the membership when the change was requested
 */
record ChangeGoal(MembershipChange change, ReplicatedMembers initialMembers) {

    /** Returns the id of the member being removed, if any. */
    Optional<String> removedMember() {
        if (change instanceof MembershipChange.Remove remove) {
            return Optional.of(remove.id());
        }
        return change instanceof MembershipChange.Replace replace && !replacesDisk()
                ? Optional.of(replace.id())
                : Optional.empty();
    }

    /**
     * Whether a member rejoins with a new disk, in which case the membership looks the same before
     * and after the change.
     */
    private boolean replacesDisk() {
        return change instanceof MembershipChange.Replace replace
                && replace.id().equals(replace.by().id());
    }

    /** Returns the action that the operator must take once the change has begun, if any. */
    Optional<String> operatorAction() {
        if (replacesDisk()) {
            return change.intendedVoter()
                    .map(member -> "start %s with an empty data directory".formatted(member.id()));
        }
        return change instanceof MembershipChange.Update update
                ? Optional.of(
                        "restart %s with its new addresses, raft %s and client %s"
                                .formatted(
                                        update.member().id(),
                                        update.member().raft(),
                                        update.member().client()))
                : Optional.empty();
    }

    /** Whether the goal was already met, according to a report from before the change. */
    boolean wasAlreadyReached(StatusReport report) {
        return isSatisfiedBy(initialMembers) && (!replacesDisk() || isVoterRunning(report));
    }

    private boolean isVoterRunning(StatusReport report) {
        return report.answered()
                .filter(node -> !node.isWaitingToJoin())
                .flatMap(node -> initialMembers.entryOf(node).stream())
                .map(Member::addresses)
                .anyMatch(member -> change.intendedVoter().equals(Optional.of(member)));
    }

    /**
     * Whether the change is complete.
     *
     * @param startVersion the membership version in which the change began. A lagging node has an
     *     older version, in which the goal may appear to be met
     */
    boolean isReached(ReplicatedMembers members, long startVersion) {
        return isSatisfiedBy(members) && members.version() >= startVersion;
    }

    private boolean isSatisfiedBy(ReplicatedMembers members) {
        return hasIntendedVoter(members) && removedMember().flatMap(members::stateOf).isEmpty();
    }

    /**
     * Whether the intended voter, if there is one, is a voter and has no other membership entry.
     */
    boolean hasIntendedVoter(ReplicatedMembers members) {
        return change.intendedVoter().isEmpty()
                || members.entriesOf(change.intendedVoter().get().id())
                        .equals(
                                List.of(
                                        new Member(
                                                change.intendedVoter().get(), MemberState.VOTER)));
    }

    /** Returns the outcome in a sentence. */
    String outcome(ReplicatedMembers members) {
        List<String> parts = new ArrayList<>();
        change.intendedVoter().ifPresent(member -> parts.add(member.id() + " votes"));
        removedMember().ifPresent(id -> parts.add(id + " is not a member"));
        parts.add("the members are " + String.join(", ", members.ids()));
        return String.join("; ", parts);
    }

    /** Returns a message that explains why no change is needed, for a goal that was already met. */
    String whyNothingToDo() {
        return replacesDisk()
                ? "%s is running and is a voter; to give it an empty disk, stop it first"
                        .formatted(change.intendedVoter().get().id())
                : outcome(initialMembers);
    }
}
