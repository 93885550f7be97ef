package io.raftlock.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Bootstrap.Step;
import io.raftlock.server.raft.membership.Enrollment.State;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** Bootstrapping with crashes and lost disks. Disks and peers are plain values here. */
class BootstrapTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private static MemberRecord member(String id, String address, String disk) {
        return new MemberRecord(id, disk, 0, address, "");
    }

    private static List<MemberRecord> addresses() {
        return IDS.stream().map(id -> member(id, id + ".test:7101", "")).toList();
    }

    /** A power cut right before something is saved. */
    private static final class PowerCut extends RuntimeException {}

    /** Nodes whose disks survive them, and which answer what their registries answer. */
    private static final class Nodes {
        final Map<String, Enrollment> disks = new TreeMap<>();
        final Map<String, MemberRegistry> running = new TreeMap<>();

        /** The ids of all clusters that any disk has been a member of. */
        final Set<String> clusters = new HashSet<>();

        private int drawn;
        private int untilPowerCut = Integer.MAX_VALUE;

        void start(String id) {
            Enrollment now =
                    disks.getOrDefault(
                            id, new Enrollment(State.EMPTY, "disk" + ++drawn, "", addresses()));
            running.put(
                    id,
                    new MemberRegistry("c", id, () -> true, now, next -> save(id, next), () -> {}));
        }

        void loseDisk(String id) {
            running.remove(id);
            disks.remove(id);
        }

        private void save(String id, Enrollment next) {
            if (--untilPowerCut == 0) {
                throw new PowerCut();
            }
            disks.put(id, next);
            if (next.isMember()) {
                clusters.add(next.cluster());
            }
        }

        private Map<String, Answer> tell(String from, String text) {
            Map<String, Answer> answers = new HashMap<>();
            for (String id : IDS) {
                MemberRegistry peer = running.get(id);
                if (!id.equals(from)) {
                    answers.put(id, peer == null ? Answer.none("down") : hear(id, peer, text));
                }
            }
            return answers;
        }

        private Answer hear(String id, MemberRegistry peer, String text) {
            try {
                String unused = peer.checkCaller(text);
                return Answer.of(Introduction.parse(peer.own()), "c");
            } catch (PowerCut cut) {
                running.remove(id);
                return Answer.none("down");
            }
        }

        /** Lets the node ask its peers once; returns the step that follows. */
        Step turn(String id) {
            MemberRegistry own = running.get(id);
            Enrollment before = own.enrollment();
            Step step =
                    new Bootstrap(id, () -> "cluster" + ++drawn, true)
                            .next(before, tell(id, own.own()));
            try {
                if (step instanceof Step.Join join) {
                    own.saveAndAdopt(before, join.member());
                } else if (step instanceof Step.Invite invite) {
                    own.saveAndAdopt(before, invite.draft());
                    tell(id, own.invitation());
                }
            } catch (PowerCut cut) {
                running.remove(id);
            } catch (IOException | NodeStartException impossible) {
                throw new AssertionError(impossible);
            }
            return step;
        }

        /** Lets all nodes ask until they are members or refused. */
        void settle() {
            for (int round = 0; round < 10; round++) {
                for (String id : List.copyOf(running.keySet())) {
                    if (running.containsKey(id) && !running.get(id).enrollment().isMember()) {
                        turn(id);
                    }
                }
            }
        }

        long members() {
            return running.values().stream().filter(node -> node.enrollment().isMember()).count();
        }
    }

    private static Nodes started() {
        Nodes nodes = new Nodes();
        IDS.forEach(nodes::start);
        nodes.settle();
        return nodes;
    }

    @Test
    void allMembersTogetherBootstrapOneCluster() {
        Nodes nodes = started();
        assertThat(nodes.members()).isEqualTo(3);
        assertThat(nodes.clusters).hasSize(1);
        assertThat(nodes.disks.values().stream().map(Enrollment::members).distinct()).hasSize(1);
    }

    @Test
    void noNodeIsAMemberBeforeAllHaveAnswered() {
        Nodes nodes = new Nodes();
        nodes.start("n1");
        nodes.start("n2");
        nodes.settle();
        assertThat(nodes.members()).isZero();
        assertThat(nodes.turn("n1")).isEqualTo(new Step.Wait("n3 at n3.test:7101 (down)"));
        nodes.start("n3");
        nodes.settle();
        assertThat(nodes.members()).isEqualTo(3);
    }

    @Test
    void aPowerCutBeforeAnyOfItsWritesIsMadeGoodByAStart() {
        int cuts = 0;
        for (int write = 1; ; write++) {
            Nodes nodes = new Nodes();
            nodes.untilPowerCut = write;
            IDS.forEach(nodes::start);
            nodes.settle();
            boolean wasCut = nodes.running.size() < 3;
            for (String id : IDS) {
                if (!nodes.running.containsKey(id)) {
                    nodes.start(id);
                }
            }
            nodes.settle();
            assertThat(nodes.members())
                    .as("members after a cut before write " + write)
                    .isEqualTo(3);
            assertThat(nodes.clusters).as("clusters after a cut before write " + write).hasSize(1);
            if (!wasCut) {
                break;
            }
            cuts++;
        }
        // Three invitations and three memberships.
        assertThat(cuts).isEqualTo(6);
    }

    @Test
    void aNodeThatLostItsDiskIsRefusedByAnySingleMember() {
        for (String lost : IDS) {
            for (String witness : IDS) {
                if (!lost.equals(witness)) {
                    Nodes nodes = started();
                    IDS.forEach(nodes.running::remove);
                    nodes.loseDisk(lost);
                    nodes.start(lost);
                    nodes.start(witness);
                    assertThat(nodes.turn(lost)).isEqualTo(new Step.Refuse(witness));
                }
            }
        }
    }

    @Test
    void twoEmptyDisksBootstrapNoSecondClusterWhileTheThirdMemberIsDown() {
        Nodes nodes = started();
        nodes.running.clear();
        nodes.loseDisk("n1");
        nodes.loseDisk("n2");
        nodes.start("n1");
        nodes.start("n2");
        nodes.settle();
        assertThat(nodes.members()).isZero();
        nodes.start("n3");
        assertThat(nodes.turn("n1")).isEqualTo(new Step.Refuse("n3"));
        assertThat(nodes.turn("n2")).isEqualTo(new Step.Refuse("n3"));
        assertThat(nodes.clusters).hasSize(1);
    }

    @Test
    void anInvitedNodeBecomesAMemberWhenItReachesOne() {
        Nodes nodes = new Nodes();
        IDS.forEach(nodes::start);
        while (!nodes.running.get("n1").enrollment().isMember()) {
            nodes.turn("n1");
        }
        nodes.turn("n2");
        nodes.running.remove("n1");
        // The node that invited is gone; n2 has reached it, and n3 reaches n2.
        assertThat(nodes.turn("n3")).isInstanceOf(Step.Join.class);
        assertThat(nodes.clusters).hasSize(1);
    }

    @Test
    void aNodeWaitsForAPeerWithOtherMembersAndNamesIt() {
        Nodes nodes = new Nodes();
        IDS.forEach(nodes::start);
        List<MemberRecord> others =
                List.of(member("n1", "n1.test:7101", ""), member("n2", "x:1", ""));
        nodes.running.put(
                "n2",
                new MemberRegistry(
                        "c",
                        "n2",
                        () -> true,
                        new Enrollment(State.EMPTY, "d", "", others),
                        next -> {},
                        () -> {}));
        assertThat(nodes.turn("n1"))
                .isInstanceOfSatisfying(
                        Step.Wait.class,
                        wait ->
                                assertThat(wait.description())
                                        .contains("same \"members\"", "n2 x:1"));
    }

    /** A new node saves itself as a member before it votes. */
    @Test
    void savedMembersAreOlderThanAllInTheReplicatedState() {
        Enrollment saved =
                new Enrollment(State.MEMBER, "d", "x", List.of(member("n1", "n1.test:7101", "d")))
                        .withMembers(
                                LogPosition.of(1, 0).value(), List.of(member("n1", "a:1", "d")));
        MemberRegistry registry =
                new MemberRegistry("c", "n1", () -> true, saved, next -> {}, () -> {});
        assertThat(registry.saved().voters()).hasSize(1);
        assertThat(registry.saved().version()).isBetween(1L, LogPosition.of(1, 0).value() - 1);
    }

    @Test
    void aNodeThatWasNeverAMemberWaitsUntilItIsAdded() {
        Nodes nodes = started();
        List<MemberRecord> four = new ArrayList<>(addresses());
        four.add(member("n4", "n4.test:7101", ""));
        Enrollment fourth = new Enrollment(State.EMPTY, "d4", "", four);
        Bootstrap bootstrap = new Bootstrap("n4", () -> "x", true);
        assertThat(bootstrap.next(fourth, nodes.tell("n4", "")))
                .isEqualTo(new Step.AwaitAddition(""));

        MemberRegistry member = nodes.running.get("n2");
        four.clear();
        four.addAll(member.enrollment().members());
        four.add(member("n4", "n4.test:7101", ""));
        member.update(membership(7, four));
        assertThat(bootstrap.next(fourth, nodes.tell("n4", "")))
                .isEqualTo(new Step.AwaitAddition("n4.test:7101"));

        four.set(3, member("n4", "n4.test:7101", "d4"));
        member.update(membership(8, four));
        assertThat(bootstrap.next(fourth, nodes.tell("n4", "")))
                .isInstanceOfSatisfying(
                        Step.Join.class, join -> assertThat(join.member().version()).isEqualTo(8));
    }

    private static Membership membership(long version, List<MemberRecord> members) {
        return new Membership(version, 0, members, List.of());
    }

    @Test
    void theNewestMembersCountAndAMemberThatIsNotAmongThemHasToEnd() {
        Nodes nodes = started();
        List<MemberRecord> rest =
                nodes.running.get("n1").enrollment().members().stream()
                        .filter(member -> !member.id().equals("n3"))
                        .toList();
        nodes.running.get("n1").update(membership(7, rest));
        assertThat(nodes.running.get("n1").checkCaller(nodes.running.get("n3").own()))
                .contains("n3 was removed");
        assertThat(nodes.running.get("n2").checkPeer(nodes.running.get("n1").own())).isNull();
        assertThat(nodes.running.get("n2").enrollment().version()).isEqualTo(7);

        nodes.running.get("n3").checkPeer(nodes.running.get("n1").own());
        assertThat(nodes.disks.get("n3").state()).isEqualTo(State.REMOVED);
    }

    @Test
    void theAnswerOfAnotherClustersNodeDoesNotCount() {
        Nodes nodes = started();
        nodes.loseDisk("n1");
        nodes.start("n1");
        Enrollment other = nodes.running.get("n2").enrollment();
        nodes.running.put(
                "n2", new MemberRegistry("other", "n2", () -> true, other, next -> {}, () -> {}));
        nodes.running.remove("n3");
        assertThat(nodes.turn("n1"))
                .isInstanceOfSatisfying(
                        Step.Wait.class,
                        wait -> assertThat(wait.description()).contains("n2", "cluster other"));
    }

    /**
     * A lost disk that has voted must not be replaced by an empty one: whatever happens, two disks
     * of one node are never members of working clusters.
     */
    @Test
    void inAnyOrderOfCrashesAndLostDisksThereAreNeverTwoClusters() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Nodes nodes = new Nodes();
            IDS.forEach(nodes::start);
            for (int step = 0; step < 40; step++) {
                String id = IDS.get(random.nextInt(3));
                boolean isWhole =
                        nodes.disks.values().stream().filter(Enrollment::isMember).count() == 3;
                int what = random.nextInt(10);
                if (what == 0) {
                    nodes.running.remove(id);
                } else if (what == 1 && isWhole) {
                    // Only once, as a majority must keep its disks.
                    nodes.loseDisk(id);
                    nodes.start(id);
                } else if (!nodes.running.containsKey(id)) {
                    nodes.start(id);
                } else if (!nodes.running.get(id).enrollment().isMember()) {
                    nodes.turn(id);
                }
            }
            assertThat(nodes.clusters).as("clusters with seed " + seed).hasSizeLessThan(2);
        }
    }
}
