package io.raftlock.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

class ChangePlanTest {
    private static final Membership THREE =
            Membership.of(List.of(member("n1", 0), member("n2", 0), member("n3", 0)));
    private static final Set<String> ALL = Set.of("n1", "n2", "n3");

    private static MemberRecord member(String id, int incarnation) {
        return new MemberRecord(id, "disk-of-" + id, incarnation, id + ":7101", id + ":7401");
    }

    private static MemberAddresses at(String id) {
        return new MemberAddresses(id, id + ":7101", id + ":7401");
    }

    private static List<MembershipStep> steps(ChangePlan plan) {
        assertThat(plan).isInstanceOf(ChangePlan.Next.class);
        return ((ChangePlan.Next) plan).membership().steps();
    }

    private static void assertRefused(ChangePlan plan, String... words) {
        assertThat(plan)
                .isInstanceOfSatisfying(
                        ChangePlan.Refusal.class,
                        refusal -> assertThat(refusal.reason()).contains(words));
    }

    private static MembershipStep add(MemberAddresses member, String disk, int incarnation) {
        return new MembershipStep.Add(
                new MemberRecord(member.id(), disk, incarnation, member.raft(), member.client()));
    }

    private static MembershipStep remove(String id) {
        return new MembershipStep.Remove(id);
    }

    @Test
    void aNewMemberIsAddedOnceAndNeedsItsOwnIdAndAddresses() {
        MembershipChange add = new MembershipChange.Add(at("n4"));
        ChangePlan plan = ChangePlan.of(THREE, add, ALL);
        assertThat(steps(plan)).containsExactly(add(at("n4"), "", 1));
        Membership underWay = ((ChangePlan.Next) plan).membership();
        assertThat(ChangePlan.of(underWay, add, ALL)).isEqualTo(new ChangePlan.Nothing());
        assertThat(ChangePlan.of(underWay.afterNext(), add, ALL))
                .isEqualTo(new ChangePlan.Nothing());

        MemberAddresses taken = new MemberAddresses("n4", "n4:7101", "n2:7101");
        assertRefused(
                ChangePlan.of(THREE, new MembershipChange.Add(taken), ALL),
                "n2 already has one of");
        MemberAddresses known = new MemberAddresses("n2", "n9:7101", "n9:7401");
        assertRefused(ChangePlan.of(THREE, new MembershipChange.Add(known), ALL), "n2:7101");
    }

    @Test
    void oneChangeAtATime() {
        Membership busy = THREE.withSteps(List.of(remove("n1")));
        assertRefused(
                ChangePlan.of(busy, new MembershipChange.Add(at("n4")), ALL),
                "n1 is being removed");
        assertRefused(ChangePlan.of(busy, new MembershipChange.Remove("n2"), ALL), "under way");
        assertThat(ChangePlan.of(busy, new MembershipChange.Remove("n1"), ALL))
                .isEqualTo(new ChangePlan.Nothing());
    }

    @Test
    void noRemovalCostsTheMajority() {
        MembershipChange remove = new MembershipChange.Remove("n1");
        assertThat(steps(ChangePlan.of(THREE, remove, ALL))).containsExactly(remove("n1"));
        assertRefused(ChangePlan.of(THREE, remove, Set.of("n1", "n2")), "n3 does not answer");
        Membership one = Membership.of(List.of(member("n1", 0)));
        assertRefused(ChangePlan.of(one, remove, Set.of("n1")), "only member");
        assertRefused(ChangePlan.of(THREE, new MembershipChange.Remove("n9"), ALL), "n1, n2, n3");
    }

    @Test
    void aLostDiskIsReplacedOnlyWhenItsNodeHasStopped() {
        MembershipChange replace = new MembershipChange.Replace("n2", at("n2"));
        assertRefused(ChangePlan.of(THREE, replace, ALL), "n2 is still running");
        assertThat(steps(ChangePlan.of(THREE, replace, Set.of("n1", "n3"))))
                .containsExactly(remove("n2"), add(at("n2"), "", 1));
    }

    @Test
    void aLiveMemberIsReplacedByAnotherThatIsAddedFirst() {
        MembershipChange replace = new MembershipChange.Replace("n2", at("n4"));
        ChangePlan plan = ChangePlan.of(THREE, replace, ALL);
        assertThat(steps(plan)).containsExactly(add(at("n4"), "", 1), remove("n2"));
        Membership half = ((ChangePlan.Next) plan).membership().afterNext();
        Membership added = half.withSteps(List.of());
        assertThat(steps(ChangePlan.of(added, replace, ALL))).containsExactly(remove("n2"));
        Membership done = half.afterNext();
        assertThat(ChangePlan.of(done, replace, ALL)).isEqualTo(new ChangePlan.Nothing());
    }

    @Test
    void aMemberKeepsItsDiskWhenItsAddressesChange() {
        MemberAddresses moved = new MemberAddresses("n2", "n2:7102", "n2:7401");
        assertThat(steps(ChangePlan.of(THREE, new MembershipChange.Update(moved), ALL)))
                .containsExactly(remove("n2"), add(moved, "disk-of-n2", 1));
        MemberAddresses client = new MemberAddresses("n2", "n2:7101", "n2:7402");
        ChangePlan plan = ChangePlan.of(THREE, new MembershipChange.Update(client), ALL);
        assertThat(steps(plan)).isEmpty();
        assertThat(((ChangePlan.Next) plan).membership().voter("n2"))
                .hasValueSatisfying(
                        voter -> assertThat(voter.clientAddress()).isEqualTo("n2:7402"));
    }

    @Test
    void removingAMemberThatIsBeingAddedCancelsTheChange() {
        Membership adding = THREE.withSteps(List.of(add(at("n4"), "d", 1), remove("n1")));
        ChangePlan plan = ChangePlan.of(adding, new MembershipChange.Remove("n4"), ALL);
        assertThat(steps(plan)).containsExactly(remove("n4"));
        assertThat(((ChangePlan.Next) plan).membership().afterNext().voters())
                .isEqualTo(THREE.voters());

        Membership replacing = THREE.withSteps(List.of(remove("n2"), add(at("n2"), "", 1)));
        assertThat(steps(ChangePlan.of(replacing, new MembershipChange.Remove("n2"), ALL)))
                .containsExactly(remove("n2"));
    }

    private static final Membership RESTORED =
            Membership.of(List.of(member("n1", 0)))
                    .withSteps(List.of(add(at("n2"), "", 1), add(at("n3"), "", 2)));

    @Test
    void removingOneAwaitedMemberKeepsTheOthers() {
        assertThat(steps(ChangePlan.of(RESTORED, new MembershipChange.Remove("n2"), Set.of("n1"))))
                .containsExactly(add(at("n3"), "", 2));
        assertThat(steps(ChangePlan.of(RESTORED, new MembershipChange.Remove("n3"), Set.of("n1"))))
                .containsExactly(add(at("n2"), "", 1));
        Membership joining =
                RESTORED.withSteps(List.of(add(at("n2"), "", 1), add(at("n3"), "d", 2)));
        assertThat(steps(ChangePlan.of(joining, new MembershipChange.Remove("n3"), Set.of("n1"))))
                .containsExactly(remove("n3"), add(at("n2"), "", 1));
    }

    @Test
    void anAwaitedMemberHoldsUpNoOtherChange() {
        Membership waiting = THREE.withSteps(List.of(add(at("n4"), "", 1)));
        assertThat(steps(ChangePlan.of(waiting, new MembershipChange.Add(at("n5")), ALL)))
                .containsExactly(add(at("n5"), "", 2), add(at("n4"), "", 1));
        assertThat(steps(ChangePlan.of(waiting, new MembershipChange.Remove("n1"), ALL)))
                .containsExactly(remove("n1"), add(at("n4"), "", 1));
        assertThat(
                        steps(
                                ChangePlan.of(
                                        waiting,
                                        new MembershipChange.Replace("n3", at("n3")),
                                        Set.of("n1", "n2"))))
                .containsExactly(remove("n3"), add(at("n3"), "", 2), add(at("n4"), "", 1));
        MemberAddresses client = new MemberAddresses("n2", "n2:7101", "n2:7402");
        assertThat(steps(ChangePlan.of(waiting, new MembershipChange.Update(client), ALL)))
                .isEqualTo(waiting.steps());
    }

    @Test
    void anAwaitedMemberCanBeReplacedOrGivenOtherAddresses() {
        assertThat(
                        steps(
                                ChangePlan.of(
                                        RESTORED,
                                        new MembershipChange.Replace("n2", at("n4")),
                                        Set.of("n1"))))
                .containsExactly(add(at("n4"), "", 3), add(at("n3"), "", 2));
        MemberAddresses moved = new MemberAddresses("n2", "x:7101", "x:7401");
        assertThat(steps(ChangePlan.of(RESTORED, new MembershipChange.Update(moved), Set.of("n1"))))
                .containsExactly(add(moved, "", 3), add(at("n3"), "", 2));
        assertRefused(
                ChangePlan.of(RESTORED, new MembershipChange.Add(moved), Set.of("n1")),
                "members update");
    }

    @Test
    void noAddressIsUsedTwice() {
        assertRefused(
                ChangePlan.of(
                        THREE,
                        new MembershipChange.Update(
                                new MemberAddresses("n2", "n2:7101", "n3:7401")),
                        ALL),
                "n3 already has one of");
        assertRefused(
                ChangePlan.of(
                        THREE,
                        new MembershipChange.Update(
                                new MemberAddresses("n2", "n2:7101", "n2:7101")),
                        ALL),
                "both its raft and its client address");
        assertRefused(
                ChangePlan.of(
                        RESTORED,
                        new MembershipChange.Add(new MemberAddresses("n4", "n4:7101", "n3:7401")),
                        Set.of("n1")),
                "n3 already has one of");
    }
}
