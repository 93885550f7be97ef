package io.raftlock.server.metrics;

import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.MemberView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The health of a cluster: whether it can grant locks, its failure tolerance, and any problems with
 * its members.
 */
public record ClusterHealth(List<MemberView> members, Response.Progress progress) {
    public ClusterHealth {
        members = List.copyOf(members);
    }

    /** Describes a cluster by its members alone. */
    public ClusterHealth(List<MemberView> members) {
        this(members, new Response.Progress("", 0, List.of(), 0));
    }

    /** Whether a cluster that reports this progress can grant a lock now. */
    public static boolean canGrant(Response.Progress progress) {
        return new ClusterHealth(List.of(), progress).unavailability().isEmpty();
    }

    /** Returns why the cluster cannot grant a lock now, or empty if it can. */
    public Optional<String> unavailability() {
        if (!progress.obstacle().isEmpty()) {
            return Optional.of(progress.obstacle());
        }
        long seconds = (progress.graceLeftMillis() + 999) / 1_000;
        return seconds == 0
                ? Optional.empty()
                : Optional.of(
                        "the cluster was restored, and opens no sessions until its grace period is over in %s s"
                                .formatted(seconds));
    }

    public int voters() {
        return (int) votingMembers().count();
    }

    /**
     * Returns the number of awaited members: those that cannot vote yet, because they have not
     * joined or are catching up.
     */
    public int awaited() {
        return members.size() - voters();
    }

    /** Returns how many more voters may fail before the majority is lost. */
    public int failureTolerance() {
        return Math.max(0, spareVoters());
    }

    /** Whether a majority of the voters is reachable, and neither stalled nor far behind. */
    public boolean hasHealthyMajority() {
        return spareVoters() >= 0;
    }

    private int spareVoters() {
        long healthyVoters =
                votingMembers().filter(member -> member.isReachable() && !isBehind(member)).count();
        return (int) healthyVoters - (voters() / 2 + 1);
    }

    /**
     * Returns the failure tolerance when all members are running and any membership change is
     * complete.
     */
    public int configuredFailureTolerance() {
        int size =
                (int)
                        members.stream()
                                .filter(member -> state(member) != MemberState.LEAVING)
                                .count();
        return Math.max(0, (size - 1) / 2);
    }

    /**
     * Returns warnings about unavailability, reduced failure tolerance and mismatched client
     * addresses.
     */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        unavailability().ifPresent(reason -> warnings.add("cannot grant locks: " + reason));
        if (failureTolerance() < configuredFailureTolerance()) {
            warnings.add(
                    "failure tolerance is %s instead of %s (%s)"
                            .formatted(
                                    failureTolerance(),
                                    configuredFailureTolerance(),
                                    String.join(
                                            ", ",
                                            members.stream()
                                                    .flatMap(this::describeProblem)
                                                    .toList())));
        }
        warnings.addAll(addressMismatches());
        return warnings;
    }

    /** Returns a warning for each mismatched client address. */
    public List<String> addressMismatches() {
        return members.stream()
                .filter(ClusterHealth::hasAddressMismatch)
                .map(ClusterHealth::addressMismatch)
                .toList();
    }

    /**
     * Returns whether the member's configured client address differs from the one recorded by the
     * cluster.
     */
    public static boolean hasAddressMismatch(MemberView member) {
        String recordedAddress = member.member().addresses().client();
        return !member.configuredClient().isEmpty()
                && !recordedAddress.isEmpty()
                && !member.configuredClient().equalsIgnoreCase(recordedAddress);
    }

    /** Describes a client address mismatch and how to fix it. */
    public static String addressMismatch(MemberView member) {
        return ("%1$s has the client address %2$s in its configuration, but the cluster sends clients to %3$s:"
                        + " correct its \"members\" and restart it, or run \"raft-lock members update %1$s --client %2$s\"")
                .formatted(
                        member.member().addresses().id(),
                        member.configuredClient(),
                        member.member().addresses().client());
    }

    private boolean isBehind(MemberView member) {
        return progress.behind().contains(member.member().addresses().id());
    }

    private Stream<String> describeProblem(MemberView member) {
        String id = member.member().addresses().id();
        return switch (state(member)) {
            case AWAITED -> Stream.of(id + " has not joined yet");
            case JOINING -> Stream.of(id + " is not a voter yet");
            case VOTER, LEAVING -> {
                if (!member.isReachable()) {
                    yield Stream.of(id + " is unreachable");
                }
                yield isBehind(member)
                        ? Stream.of(id + " is stalled or far behind")
                        : Stream.empty();
            }
        };
    }

    private Stream<MemberView> votingMembers() {
        return members.stream()
                .filter(
                        member ->
                                state(member) == MemberState.VOTER
                                        || state(member) == MemberState.LEAVING);
    }

    private static MemberState state(MemberView member) {
        return member.member().state();
    }
}
