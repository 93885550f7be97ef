package io.raftlock.server.raft.membership;

import static io.raftlock.protocol.ProtocolLimits.MAX_MEMBERS;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plan for a requested membership change. The plan depends only on the request, the current
 * membership, and which voters are alive.
 */
sealed interface ChangePlan {
    /** Nothing to do: the change is already complete or in progress. */
    record Nothing() implements ChangePlan {}

    /** The change is refused, with a reason for the operator. */
    record Refusal(String reason) implements ChangePlan {}

    /**
     * The membership that the leader must propose.
     *
     * @param newcomer a node that must already be running with an empty disk, or null
     */
    record Next(Membership membership, @Nullable MemberAddresses newcomer) implements ChangePlan {
        Next(Membership membership) {
            this(membership, null);
        }
    }

    /**
     * Plans a change.
     *
     * @param aliveIds the ids of the leader and of the voters that respond to it and keep up
     */
    static ChangePlan of(Membership current, MembershipChange change, Set<String> aliveIds) {
        if (additions(current)
                .anyMatch(
                        add ->
                                Optional.of(add.member().addresses())
                                        .equals(change.intendedVoter()))) {
            return new Nothing();
        }
        return switch (change) {
            case MembershipChange.Remove remove -> remove(current, remove.id(), aliveIds);
            case MembershipChange _ when isChangeInProgress(current) ->
                    new Refusal(
                            "another change is under way (%s): wait until it is done, or cancel it with \"members remove\""
                                    .formatted(describe(current.steps())));
            case MembershipChange.Add add -> add(current, add.member(), List.of());
            case MembershipChange.Replace replace -> replace(current, replace, aliveIds);
            case MembershipChange.Update update -> update(current, update.member(), aliveIds);
        };
    }

    /**
     * Whether a change is in progress. New members that have not made contact yet do not count, as
     * they may never start.
     */
    private static boolean isChangeInProgress(Membership current) {
        return additions(current).filter(MembershipStep.Add::isAwaited).count()
                < current.steps().size();
    }

    private static Stream<MembershipStep.Add> additions(Membership current) {
        return current.steps().stream()
                .filter(MembershipStep.Add.class::isInstance)
                .map(MembershipStep.Add.class::cast);
    }

    private static Optional<MembershipStep.Add> findAddition(Membership current, String id) {
        return additions(current).filter(add -> add.member().id().equals(id)).findFirst();
    }

    /** Returns the membership with {@code steps} prepended to its pending steps. */
    private static Membership withStepsPrepended(Membership current, List<MembershipStep> steps) {
        return current.withSteps(Stream.concat(steps.stream(), current.steps().stream()).toList());
    }

    private static Membership withoutStep(Membership current, MembershipStep step) {
        return current.withSteps(
                current.steps().stream().filter(other -> !other.equals(step)).toList());
    }

    private static String describe(List<MembershipStep> steps) {
        return steps.stream()
                .map(
                        step ->
                                step instanceof MembershipStep.Add add
                                        ? add.member().id() + " is being added"
                                        : ((MembershipStep.Remove) step).id() + " is being removed")
                .collect(Collectors.joining(", then "));
    }

    private static ChangePlan add(
            Membership current, MemberAddresses member, List<MembershipStep> laterSteps) {
        MemberRecord existingMember = current.member(member.id()).orElse(null);
        if (existingMember != null) {
            return existingMember.addresses().equals(member)
                    ? new Nothing()
                    : new Refusal(
                            "%s is already a member, at %s: choose another id, or change its addresses with \"members update\""
                                    .formatted(existingMember.id(), existingMember.raftAddress()));
        }
        if (current.all().size() >= MAX_MEMBERS) {
            return new Refusal(
                    "the cluster has %s members, which is the limit".formatted(MAX_MEMBERS));
        }
        String conflict = addressConflict(current, member);
        if (conflict != null) {
            return new Refusal(conflict);
        }
        List<MembershipStep> steps = new ArrayList<>();
        steps.add(new MembershipStep.Add(newIncarnation(current, member, "")));
        steps.addAll(laterSteps);
        return new Next(withStepsPrepended(current, steps), member);
    }

    private static ChangePlan remove(Membership current, String id, Set<String> aliveIds) {
        Optional<MembershipStep.Add> addition = findAddition(current, id);
        if (addition.isPresent()) {
            return cancel(current, addition.get());
        }
        if (current.steps().contains(new MembershipStep.Remove(id))) {
            return new Nothing();
        }
        if (isChangeInProgress(current)) {
            return new Refusal(
                    "another change is under way (%s): wait until it is done"
                            .formatted(describe(current.steps())));
        }
        String refusalReason = reasonToRefuseRemoval(current, id, aliveIds);
        return refusalReason == null
                ? new Next(withStepsPrepended(current, List.of(new MembershipStep.Remove(id))))
                : new Refusal(refusalReason);
    }

    /**
     * Cancels one addition, along with the removal of any member that the new node was to replace.
     * Other additions are unaffected. If the new node has already contacted the cluster, it may
     * have just become a voter, so it is removed like a voter.
     */
    private static ChangePlan cancel(Membership current, MembershipStep.Add add) {
        MembershipStep removal = new MembershipStep.Remove(add.member().id());
        if (add.isAwaited() || current.steps().contains(removal)) {
            return new Next(withoutStep(current, add));
        }
        List<MembershipStep> steps = new ArrayList<>(current.steps());
        int index = steps.indexOf(add);
        steps.remove(index);
        if (index < steps.size() && steps.get(index) instanceof MembershipStep.Remove) {
            steps.remove(index);
        }
        steps.add(0, removal);
        List<MemberRecord> voters = new ArrayList<>(current.voters());
        voters.add(add.member());
        return new Next(
                new Membership(current.version(), current.lastIncarnation(), voters, steps));
    }

    private static ChangePlan replace(
            Membership current, MembershipChange.Replace replace, Set<String> aliveIds) {
        String id = replace.id();
        MemberAddresses replacement = replace.by();
        Optional<MembershipStep.Add> pendingAddition = findAddition(current, id);
        if (pendingAddition.isPresent()) {
            return replacement.id().equals(id)
                    ? update(current, replacement, aliveIds)
                    : replacePendingAddition(
                            withoutStep(current, pendingAddition.get()), replacement);
        }
        MemberRecord oldMember = current.voter(id).orElse(null);
        if (oldMember == null) {
            MemberRecord successor = current.voter(replacement.id()).orElse(null);
            return successor != null && successor.addresses().equals(replacement)
                    ? new Nothing()
                    : new Refusal(unknownMemberMessage(current, id));
        }
        if (!replacement.id().equals(id)) {
            ChangePlan plan = add(current, replacement, List.of(new MembershipStep.Remove(id)));
            return plan instanceof Nothing ? remove(current, id, aliveIds) : plan;
        }
        if (aliveIds.contains(id)) {
            return new Refusal(
                    "%s is still running with its data: stop it first if its disk is to be replaced"
                            .formatted(id));
        }
        return removeAndAdd(current, oldMember, newIncarnation(current, replacement, ""), aliveIds);
    }

    private static ChangePlan replacePendingAddition(
            Membership afterCancellation, MemberAddresses replacement) {
        ChangePlan plan = add(afterCancellation, replacement, List.of());
        return plan instanceof Nothing ? new Next(afterCancellation) : plan;
    }

    private static ChangePlan update(
            Membership current, MemberAddresses member, Set<String> aliveIds) {
        String conflict = addressConflict(current, member);
        if (conflict != null) {
            return new Refusal(conflict);
        }
        Optional<MembershipStep.Add> pendingAddition = findAddition(current, member.id());
        if (pendingAddition.isPresent()) {
            return new Next(
                    withStepsPrepended(
                            withoutStep(current, pendingAddition.get()),
                            List.of(new MembershipStep.Add(newIncarnation(current, member, "")))));
        }
        MemberRecord oldMember = current.voter(member.id()).orElse(null);
        if (oldMember == null) {
            return new Refusal(unknownMemberMessage(current, member.id()));
        }
        if (oldMember.addresses().equals(member)) {
            return new Nothing();
        }
        if (!oldMember.raftAddress().equals(member.raft())) {
            return removeAndAdd(
                    current,
                    oldMember,
                    newIncarnation(current, member, oldMember.disk()),
                    aliveIds);
        }
        List<MemberRecord> voters =
                current.voters().stream()
                        .map(
                                voter ->
                                        voter.equals(oldMember)
                                                ? oldMember.withClientAddress(member.client())
                                                : voter)
                        .toList();
        return new Next(
                new Membership(
                        current.version(), current.lastIncarnation(), voters, current.steps()));
    }

    /** Plans to remove a voter and add it back with a different disk or address. */
    private static ChangePlan removeAndAdd(
            Membership current,
            MemberRecord oldMember,
            MemberRecord newRecord,
            Set<String> aliveIds) {
        String refusalReason = reasonToRefuseRemoval(current, oldMember.id(), aliveIds);
        if (refusalReason == null) {
            refusalReason = addressConflict(current, newRecord.addresses());
        }
        return refusalReason == null
                ? new Next(
                        withStepsPrepended(
                                current,
                                List.of(
                                        new MembershipStep.Remove(oldMember.id()),
                                        new MembershipStep.Add(newRecord))))
                : new Refusal(refusalReason);
    }

    /** Returns why the other voters could not do without this one, or null if they could. */
    static @Nullable String reasonToRefuseRemoval(
            Membership current, String id, Set<String> aliveIds) {
        if (current.voter(id).isEmpty()) {
            return unknownMemberMessage(current, id);
        }
        int remainingVoters = current.voters().size() - 1;
        if (remainingVoters == 0) {
            return "%s is the only member: add another one first".formatted(id);
        }
        List<String> deadVoters =
                current.voters().stream()
                        .map(MemberRecord::id)
                        .filter(voter -> !voter.equals(id) && !aliveIds.contains(voter))
                        .toList();
        return remainingVoters - deadVoters.size() > remainingVoters / 2
                ? null
                : "without %s there would be no majority, as %s %s first"
                        .formatted(
                                id,
                                String.join(" and ", deadVoters),
                                deadVoters.size() == 1
                                        ? "does not answer or is far behind: start or repair it"
                                        : "do not answer or are far behind: start or repair them");
    }

    private static String unknownMemberMessage(Membership current, String id) {
        return "there is no member %s: the members are %s"
                .formatted(
                        id,
                        current.voters().stream()
                                .map(MemberRecord::id)
                                .collect(Collectors.joining(", ")));
    }

    private static @Nullable String addressConflict(Membership current, MemberAddresses member) {
        if (member.raft().equals(member.client())) {
            return "%s has %s as both its raft and its client address: give each its own port"
                    .formatted(member.id(), member.raft());
        }
        for (MemberRecord other : current.all()) {
            List<String> usedAddresses = List.of(other.raftAddress(), other.clientAddress());
            boolean isTaken =
                    usedAddresses.contains(member.raft())
                            || usedAddresses.contains(member.client());
            if (isTaken && !other.id().equals(member.id())) {
                return "%s already has one of the addresses %s and %s: give each member its own"
                        .formatted(other.id(), member.raft(), member.client());
            }
        }
        return null;
    }

    /**
     * Creates a member record with the next incarnation number, which distinguishes it from earlier
     * members at the same address. The disk id is empty if it is not known yet.
     */
    private static MemberRecord newIncarnation(
            Membership current, MemberAddresses member, String disk) {
        return new MemberRecord(
                member.id(), disk, current.lastIncarnation() + 1, member.raft(), member.client());
    }
}
