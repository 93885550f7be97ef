package io.raftlock.server.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The cluster's members, and any membership change in progress. Only the Raft engine's
 * configuration determines who votes; every member of that configuration is also listed here.
 *
 * @param version the log position of the command that set this membership; 0 if none has, as in
 *     clusters of older versions
 * @param lastIncarnation the highest {@linkplain MemberRecord#incarnation incarnation} assigned to
 *     a member
 * @param voters the voters, excluding members that are still being added
 * @param steps the remaining steps of the change, which the leader executes in order
 */
public record Membership(
        long version, int lastIncarnation, List<MemberRecord> voters, List<MembershipStep> steps) {
    public static final Membership UNKNOWN = new Membership(0, 0, List.of(), List.of());

    public Membership {
        voters = List.copyOf(voters);
        steps = List.copyOf(steps);
    }

    /** Returns the first membership of a cluster. */
    public static Membership of(List<MemberRecord> voters) {
        return new Membership(0, 0, voters, List.of());
    }

    /** Whether the membership has been recorded in the log. */
    public boolean isKnown() {
        return version != 0;
    }

    /** Returns the voters and the members that are being added. */
    public List<MemberRecord> all() {
        List<MemberRecord> all = new ArrayList<>(voters);
        for (MembershipStep step : steps) {
            if (step instanceof MembershipStep.Add add) {
                all.add(add.member());
            }
        }
        return all;
    }

    /** Returns the voter with the given id. */
    public Optional<MemberRecord> voter(String id) {
        return voters.stream().filter(voter -> voter.id().equals(id)).findFirst();
    }

    /** Returns the newest member with the given id, which may be one that is being added. */
    public Optional<MemberRecord> member(String id) {
        return all().stream()
                .filter(member -> member.id().equals(id))
                .reduce((older, newer) -> newer);
    }

    /** Returns the membership with these steps instead of its own. */
    public Membership withSteps(List<MembershipStep> replacements) {
        int highestIncarnation = lastIncarnation;
        for (MembershipStep step : replacements) {
            if (step instanceof MembershipStep.Add add) {
                highestIncarnation = Math.max(highestIncarnation, add.member().incarnation());
            }
        }
        return new Membership(version, highestIncarnation, voters, replacements);
    }

    /** Returns the additions at the head of the steps, which may be carried out in any order. */
    public List<MembershipStep.Add> nextAdditions() {
        return steps.stream()
                .takeWhile(MembershipStep.Add.class::isInstance)
                .map(MembershipStep.Add.class::cast)
                .toList();
    }

    /** Returns the membership with the given step moved to the front. */
    public Membership withFirst(MembershipStep step) {
        List<MembershipStep> reordered = new ArrayList<>(steps);
        reordered.remove(step);
        reordered.add(0, step);
        return withSteps(reordered);
    }

    /** Returns the membership after the next step has been carried out. */
    public Membership afterNext() {
        List<MemberRecord> newVoters = new ArrayList<>(voters);
        MembershipStep step = steps.get(0);
        if (step instanceof MembershipStep.Add add) {
            newVoters.add(add.member());
        } else if (step instanceof MembershipStep.Remove remove) {
            newVoters.removeIf(voter -> voter.id().equals(remove.id()));
        }
        return new Membership(version, lastIncarnation, newVoters, steps.subList(1, steps.size()));
    }

    /** Returns a copy whose version is the given log position. */
    Membership at(LogPosition position) {
        return new Membership(position.value(), lastIncarnation, voters, steps);
    }
}
