package io.raftlock.cli;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response.Member;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the members are to be after a change.
 *
 * @param before the members when the change was asked for
 */
record ChangeGoal(MembershipChange change, NamedMembers before) {

    /** Returns the member that is to vote at these addresses, if there is one. */
    Optional<MemberAddresses> voter() {
        if (change instanceof MembershipChange.Add add) {
            return Optional.of(add.member());
        }
        if (change instanceof MembershipChange.Replace replace) {
            return Optional.of(replace.by());
        }
        return change instanceof MembershipChange.Update update
                ? Optional.of(update.member())
                : Optional.empty();
    }

    /** Returns the member that is to leave, if there is one. */
    Optional<String> leaver() {
        if (change instanceof MembershipChange.Remove remove) {
            return Optional.of(remove.id());
        }
        return change instanceof MembershipChange.Replace replace && !getsAnotherDisk()
                ? Optional.of(replace.id())
                : Optional.empty();
    }

    /** Whether a member is to come back with another disk: its entry looks the same after that. */
    private boolean getsAnotherDisk() {
        return change instanceof MembershipChange.Replace replace
                && replace.id().equals(replace.by().id());
    }

    /** Returns what the operator has to do once the change has begun, if there is something. */
    Optional<String> task() {
        if (getsAnotherDisk()) {
            return voter().map(
                            member ->
                                    "start %s with an empty data directory".formatted(member.id()));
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

    /** Whether there is nothing to do, by the answers from before the change. */
    boolean wasReached(StatusReport report) {
        return isMet(before) && (!getsAnotherDisk() || runs(report));
    }

    private boolean runs(StatusReport report) {
        return report.answers().stream()
                .filter(Answer.Up.class::isInstance)
                .filter(node -> !((Answer.Up) node).isNotStarted())
                .flatMap(node -> before.entryOf(node).stream())
                .map(Member::addresses)
                .anyMatch(member -> voter().equals(Optional.of(member)));
    }

    /**
     * Whether the change is complete.
     *
     * @param begunVersion of the members with the change under way: a node that is behind has an
     *     older one, in which everything may look complete
     */
    boolean isReached(NamedMembers now, long begunVersion) {
        return isMet(now) && now.version() >= begunVersion;
    }

    private boolean isMet(NamedMembers now) {
        return hasVoter(now) && leaver().flatMap(now::stateOf).isEmpty();
    }

    boolean hasVoter(NamedMembers now) {
        return voter().isEmpty()
                || now.entriesOf(voter().get().id())
                        .equals(List.of(new Member(voter().get(), MemberState.VOTER)));
    }

    /** Returns the outcome in a sentence. */
    String outcome(NamedMembers now) {
        List<String> parts = new ArrayList<>();
        voter().ifPresent(member -> parts.add(member.id() + " votes"));
        leaver().ifPresent(id -> parts.add(id + " is not a member"));
        parts.add("the members are " + String.join(", ", now.ids()));
        return String.join("; ", parts);
    }

    /** Returns why there is nothing to do. */
    String whyNothingToDo() {
        return getsAnotherDisk()
                ? "%s is running and is a voter; to give it an empty disk, stop it first"
                        .formatted(voter().get().id())
                : outcome(before);
    }
}
