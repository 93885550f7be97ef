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
 * What a change of the membership leads to. A pure function of the membership and of which voters
 * are alive.
 */
sealed interface ChangePlan {
    /** The change is done already, or under way. */
    record Nothing() implements ChangePlan {}

    /** The reason is for the operator. */
    record Refusal(String reason) implements ChangePlan {}

    /**
     * The leader has to set this membership.
     *
     * @param newcomer a node that must be running with an empty disk before that, or null
     */
    record Next(Membership membership, @Nullable MemberAddresses newcomer) implements ChangePlan {
        Next(Membership membership) {
            this(membership, null);
        }
    }

    /**
     * Plans a change.
     *
     * @param alive ids of the voters that answer the leader, itself included
     */
    static ChangePlan of(Membership now, MembershipChange change, Set<String> alive) {
        if (change instanceof MembershipChange.Remove remove) {
            return remove(now, remove.id(), alive);
        }
        if (additions(now).anyMatch(add -> add.member().addresses().equals(newMember(change)))) {
            return new Nothing();
        }
        if (isBusy(now)) {
            return new Refusal(
                    "another change is under way (%s): wait until it is done, or cancel it with \"members remove\""
                            .formatted(describe(now.steps())));
        }
        if (change instanceof MembershipChange.Add add) {
            return add(now, add.member(), List.of());
        }
        if (change instanceof MembershipChange.Replace replace) {
            return replace(now, replace, alive);
        }
        return update(now, ((MembershipChange.Update) change).member(), alive);
    }

    /** Members that are only awaited hold up no other change, as they may never come. */
    private static boolean isBusy(Membership now) {
        return additions(now).filter(MembershipStep.Add::isAwaited).count() < now.steps().size();
    }

    private static Stream<MembershipStep.Add> additions(Membership now) {
        return now.steps().stream()
                .filter(MembershipStep.Add.class::isInstance)
                .map(MembershipStep.Add.class::cast);
    }

    private static Optional<MembershipStep.Add> addition(Membership now, String id) {
        return additions(now).filter(add -> add.member().id().equals(id)).findFirst();
    }

    /** Returns the membership with these steps before those that it has. */
    private static Membership startingWith(Membership now, List<MembershipStep> steps) {
        return now.withSteps(Stream.concat(steps.stream(), now.steps().stream()).toList());
    }

    private static Membership without(Membership now, MembershipStep step) {
        return now.withSteps(now.steps().stream().filter(other -> !other.equals(step)).toList());
    }

    private static @Nullable MemberAddresses newMember(MembershipChange change) {
        if (change instanceof MembershipChange.Add add) {
            return add.member();
        }
        if (change instanceof MembershipChange.Replace replace) {
            return replace.by();
        }
        return change instanceof MembershipChange.Update update ? update.member() : null;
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
            Membership now, MemberAddresses member, List<MembershipStep> afterwards) {
        MemberRecord known = now.member(member.id()).orElse(null);
        if (known != null) {
            return known.addresses().equals(member)
                    ? new Nothing()
                    : new Refusal(
                            "%s is already a member, at %s: choose another id, or change its addresses with \"members update\""
                                    .formatted(known.id(), known.raftAddress()));
        }
        if (now.all().size() >= MAX_MEMBERS) {
            return new Refusal(
                    "the cluster has %d members, which is the limit".formatted(MAX_MEMBERS));
        }
        String taken = takenAddress(now, member);
        if (taken != null) {
            return new Refusal(taken);
        }
        List<MembershipStep> steps = new ArrayList<>();
        steps.add(new MembershipStep.Add(record(now, member, "")));
        steps.addAll(afterwards);
        return new Next(startingWith(now, steps), member);
    }

    private static ChangePlan remove(Membership now, String id, Set<String> alive) {
        Optional<MembershipStep.Add> added = addition(now, id);
        if (added.isPresent()) {
            return cancel(now, added.get());
        }
        if (now.steps().contains(new MembershipStep.Remove(id))) {
            return new Nothing();
        }
        if (isBusy(now)) {
            return new Refusal(
                    "another change is under way (%s): wait until it is done"
                            .formatted(describe(now.steps())));
        }
        String objection = objectionToRemoval(now, id, alive);
        return objection == null
                ? new Next(startingWith(now, List.of(new MembershipStep.Remove(id))))
                : new Refusal(objection);
    }

    /**
     * Cancels one addition, and the removal of the member that it was to replace. Other additions
     * stay. A node that has shown up may have become a voter just now, so it is removed like one.
     */
    private static ChangePlan cancel(Membership now, MembershipStep.Add add) {
        MembershipStep removal = new MembershipStep.Remove(add.member().id());
        if (add.isAwaited() || now.steps().contains(removal)) {
            return new Next(without(now, add));
        }
        List<MembershipStep> steps = new ArrayList<>(now.steps());
        int at = steps.indexOf(add);
        steps.remove(at);
        if (at < steps.size() && steps.get(at) instanceof MembershipStep.Remove) {
            steps.remove(at);
        }
        steps.add(0, removal);
        List<MemberRecord> voters = new ArrayList<>(now.voters());
        voters.add(add.member());
        return new Next(new Membership(now.version(), now.lastIncarnation(), voters, steps));
    }

    private static ChangePlan replace(
            Membership now, MembershipChange.Replace replace, Set<String> alive) {
        String id = replace.id();
        MemberAddresses by = replace.by();
        Optional<MembershipStep.Add> awaited = addition(now, id);
        if (awaited.isPresent()) {
            return by.id().equals(id)
                    ? update(now, by, alive)
                    : replaceAwaited(without(now, awaited.get()), by);
        }
        MemberRecord old = now.voter(id).orElse(null);
        if (old == null) {
            MemberRecord successor = now.voter(by.id()).orElse(null);
            return successor != null && successor.addresses().equals(by)
                    ? new Nothing()
                    : new Refusal(noMember(now, id));
        }
        if (!by.id().equals(id)) {
            ChangePlan plan = add(now, by, List.of(new MembershipStep.Remove(id)));
            return plan instanceof Nothing ? remove(now, id, alive) : plan;
        }
        if (alive.contains(id)) {
            return new Refusal(
                    "%s is still running with its data: stop it first if its disk is to be replaced"
                            .formatted(id));
        }
        return moved(now, old, record(now, by, ""), alive);
    }

    private static ChangePlan replaceAwaited(Membership rest, MemberAddresses by) {
        ChangePlan plan = add(rest, by, List.of());
        return plan instanceof Nothing ? new Next(rest) : plan;
    }

    private static ChangePlan update(Membership now, MemberAddresses member, Set<String> alive) {
        String taken = takenAddress(now, member);
        if (taken != null) {
            return new Refusal(taken);
        }
        Optional<MembershipStep.Add> awaited = addition(now, member.id());
        if (awaited.isPresent()) {
            return new Next(
                    startingWith(
                            without(now, awaited.get()),
                            List.of(new MembershipStep.Add(record(now, member, "")))));
        }
        MemberRecord old = now.voter(member.id()).orElse(null);
        if (old == null) {
            return new Refusal(noMember(now, member.id()));
        }
        if (old.addresses().equals(member)) {
            return new Nothing();
        }
        if (!old.raftAddress().equals(member.raft())) {
            return moved(now, old, record(now, member, old.disk()), alive);
        }
        List<MemberRecord> voters =
                now.voters().stream()
                        .map(
                                voter ->
                                        voter.equals(old)
                                                ? new MemberRecord(
                                                        old.id(),
                                                        old.disk(),
                                                        old.incarnation(),
                                                        old.raftAddress(),
                                                        member.client())
                                                : voter)
                        .toList();
        return new Next(new Membership(now.version(), now.lastIncarnation(), voters, now.steps()));
    }

    /** The member loses its vote, and gets one again with another disk or at another address. */
    private static ChangePlan moved(
            Membership now, MemberRecord old, MemberRecord next, Set<String> alive) {
        String objection = objectionToRemoval(now, old.id(), alive);
        if (objection == null) {
            objection = takenAddress(now, next.addresses());
        }
        return objection == null
                ? new Next(
                        startingWith(
                                now,
                                List.of(
                                        new MembershipStep.Remove(old.id()),
                                        new MembershipStep.Add(next))))
                : new Refusal(objection);
    }

    private static @Nullable String objectionToRemoval(
            Membership now, String id, Set<String> alive) {
        if (now.voter(id).isEmpty()) {
            return noMember(now, id);
        }
        int left = now.voters().size() - 1;
        if (left == 0) {
            return "%s is the only member: add another one first".formatted(id);
        }
        List<String> dead =
                now.voters().stream()
                        .map(MemberRecord::id)
                        .filter(voter -> !voter.equals(id) && !alive.contains(voter))
                        .toList();
        return left - dead.size() > left / 2
                ? null
                : "without %s there would be no majority, as %s %s first"
                        .formatted(
                                id,
                                String.join(" and ", dead),
                                dead.size() == 1
                                        ? "does not answer: start it"
                                        : "do not answer: start them");
    }

    private static String noMember(Membership now, String id) {
        return "there is no member %s: the members are %s"
                .formatted(
                        id,
                        now.voters().stream()
                                .map(MemberRecord::id)
                                .collect(Collectors.joining(", ")));
    }

    private static @Nullable String takenAddress(Membership now, MemberAddresses member) {
        if (member.raft().equals(member.client())) {
            return "%s has %s as both its raft and its client address: give each its own port"
                    .formatted(member.id(), member.raft());
        }
        for (MemberRecord other : now.all()) {
            List<String> taken = List.of(other.raftAddress(), other.clientAddress());
            boolean isTaken = taken.contains(member.raft()) || taken.contains(member.client());
            if (isTaken && !other.id().equals(member.id())) {
                return "%s already has one of the addresses %s and %s: give each member its own"
                        .formatted(other.id(), member.raft(), member.client());
            }
        }
        return null;
    }

    private static MemberRecord record(Membership now, MemberAddresses member, String disk) {
        return new MemberRecord(
                member.id(), disk, now.lastIncarnation() + 1, member.raft(), member.client());
    }
}
