package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.LogLines;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.MembershipChanger;
import io.raftlock.server.raft.storage.OfflineDirectory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Members are added, removed and replaced while the cluster works. */
class MembershipChangeTest {
    @TempDir Path root;

    /** Three members, and two more nodes that can be added. */
    private TestGroup started() throws Exception {
        TestGroup group = new TestGroup(root, 5);
        group.spares.addAll(List.of("n4", "n5"));
        for (String id : List.of("n1", "n2", "n3")) {
            group.start(id);
        }
        group.perform(new Command.RaiseFormat(Formats.NEWEST));
        TestGroup.await(() -> membership(group).isKnown(), "the membership is known");
        return group;
    }

    static Membership membership(TestGroup group) {
        return group.leader().read(LockStateMachine::membership);
    }

    static List<String> voters(TestGroup group) {
        return membership(group).voters().stream().map(MemberRecord::id).sorted().toList();
    }

    static MemberAddresses addresses(TestGroup group, String id) {
        Member member =
                group.members.stream()
                        .filter(each -> each.id().equals(id))
                        .findFirst()
                        .orElseThrow();
        return new MemberAddresses(id, member.raftAddress(), member.clientAddress());
    }

    static Response change(TestGroup group, MembershipChange change) {
        Response answer = new Response.NotLeader("");
        while (answer instanceof Response.NotLeader) {
            CompletableFuture<Response> answered = new CompletableFuture<>();
            group.leader().changeMembership(change, answered::complete);
            // A node that is halted meanwhile gives none.
            answer =
                    answered.completeOnTimeout(new Response.NotLeader(""), 10, TimeUnit.SECONDS)
                            .join();
        }
        return answer;
    }

    static void startEmpty(TestGroup group, String id) {
        startEmpty(group, id, group.node(id, Formats.NEWEST));
    }

    private static void startEmpty(TestGroup group, String id, RaftGroup node) {
        new Thread(
                        () -> {
                            try {
                                group.startAsItIs(id, node);
                            } catch (NodeStartException refused) {
                                group.fatal.add(id + ": " + refused.getMessage());
                            }
                        },
                        "start " + id)
                .start();
    }

    static void awaitVoters(TestGroup group, String... ids) {
        TestGroup.await(
                () -> voters(group).equals(List.of(ids)) && membership(group).steps().isEmpty(),
                "voters " + List.of(ids) + ", not " + membership(group));
        assertThat(group.leader().memberAddresses()).as("voters of the engine").hasSize(ids.length);
    }

    @Test
    void aNewNodeCatchesUpAndVotes() throws Exception {
        try (TestGroup group = started()) {
            SessionId session = group.openSession();
            startEmpty(group, "n4");
            Response answer = new Response.ChangeAccepted(0);
            do {
                answer = change(group, new MembershipChange.Add(addresses(group, "n4")));
            } while (!(answer instanceof Response.ChangeAccepted));
            awaitVoters(group, "n1", "n2", "n3", "n4");
            group.halt("n1");
            Outcome granted = group.perform(TestGroup.acquire(session, 1, "a"));
            assertThat(granted).isInstanceOf(Outcome.Granted.class);
            group.awaitEqualStates();
            group.makeLeader("n4");
            assertThat(group.perform(TestGroup.acquire(session, 1, "a"))).isEqualTo(granted);
        }
    }

    @Test
    void aNodeThatCannotReadTheLogIsNotAdded() throws Exception {
        try (TestGroup group = started()) {
            startEmpty(group, "n4", group.node("n4", Formats.NEWEST - 1));
            MembershipChange add = new MembershipChange.Add(addresses(group, "n4"));

            TestGroup.await(
                    () -> {
                        Response answer = change(group, add);
                        assertThat(answer).isInstanceOf(Response.Refused.class);
                        return ((Response.Refused) answer).message().contains("upgrade it");
                    },
                    "n4 is refused as too old");

            assertThat(membership(group).steps()).isEmpty();
            assertThat(group.fatal).isEmpty();
        }
    }

    @Test
    void aReplacementThatCannotReadTheLogGetsNoVoteUntilItIsUpgraded() throws Exception {
        try (TestGroup group = started()) {
            group.makeLeader("n1");
            group.halt("n3");
            group.wipe("n3");
            MembershipChange replace = new MembershipChange.Replace("n3", addresses(group, "n3"));
            TestGroup.await(
                    () -> change(group, replace) instanceof Response.ChangeAccepted, "accepted");
            // A member that has not applied the change would still turn an empty n3 away.
            TestGroup.await(() -> voters(group).size() == 2, "the old n3 is removed");
            group.awaitEqualStates();
            RaftGroup old = group.node("n3", Formats.NEWEST - 1);
            try (LogLines log = new LogLines(MembershipChanger.class)) {
                startEmpty(group, "n3", old);
                TestGroup.await(
                        () -> log.lines().toString().contains("upgrade it"), "the leader waits");
            }
            assertThat(voters(group)).containsExactly("n1", "n2");
            assertThat(group.fatal).isEmpty();

            old.halt();
            startEmpty(group, "n3");
            awaitVoters(group, "n1", "n2", "n3");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32})
    void aClusterGrowsAndRestartsWhileItsLogIndexOutgrowsAnInt(long boundary) throws Exception {
        try (TestGroup group = new TestGroup(root, 2)) {
            group.spares.add("n2");
            group.start("n1");
            group.perform(new Command.RaiseFormat(Formats.NEWEST));
            TestGroup.await(() -> membership(group).isKnown(), "the membership is known");
            SessionId session = group.openSession();
            group.halt("n1");
            try (OfflineDirectory disk =
                    OfflineDirectory.open(group.data("n1"), group.cluster, "n1")) {
                disk.skipTo(boundary - 40, disk.read(), group.members.get(0));
            }
            group.start("n1");
            startEmpty(group, "n2");
            MembershipChange add = new MembershipChange.Add(addresses(group, "n2"));
            TestGroup.await(
                    () -> change(group, add) instanceof Response.ChangeAccepted, "n2 is added");
            awaitVoters(group, "n1", "n2");

            List<Long> tokens = new ArrayList<>();
            for (int number = 1; number <= 100; number++) {
                tokens.add(
                        ((Outcome.Granted)
                                        group.perform(
                                                TestGroup.acquire(session, number, "a" + number)))
                                .token());
                if (number % 20 == 0) {
                    // n1 truncates its log across the boundary, and n2 replays it.
                    assertThat(group.takeSnapshot("n1")).isTrue();
                }
                if (number == 80) {
                    group.haltAll();
                    group.startAll();
                    group.makeLeader("n2");
                }
            }

            group.awaitEqualStates();
            assertThat(group.leader().<Integer>read(LockStateMachine::holdCount)).isEqualTo(100);
            assertThat(tokens).isSorted().doesNotHaveDuplicates();
            assertThat(LogPosition.of(boundary, 0).value())
                    .isBetween(tokens.get(0), tokens.get(50));
            assertThat(group.fatal).isEmpty();
        }
    }

    @Test
    void aSoleVoterThatStepsDownWhileAddingASecondIsElectedAgain() throws Exception {
        try (TestGroup group = new TestGroup(root, 2)) {
            group.spares.add("n2");
            RaftGroup first = group.start("n1");
            group.perform(new Command.RaiseFormat(Formats.NEWEST));
            TestGroup.await(() -> membership(group).isKnown(), "the membership is known");
            for (int round = 0; round < 3; round++) {
                group.openSession();
                assertThat(group.takeSnapshot("n1")).isTrue();
            }
            // As after a restore, n2 needs a snapshot. The delay leaves time to cut it off as soon
            // as it has a vote.
            group.delay = Duration.ofMillis(50);
            startEmpty(group, "n2");
            MembershipChange add = new MembershipChange.Add(addresses(group, "n2"));
            TestGroup.await(
                    () -> change(group, add) instanceof Response.ChangeAccepted, "n2 is added");
            TestGroup.await(() -> first.memberAddresses().size() == 2, "n1 needs n2");

            group.isolate("n2");
            TestGroup.await(() -> !first.isLeading(), "n1 steps down");
            group.delay = Duration.ZERO;
            group.heal();

            awaitVoters(group, "n1", "n2");
        }
    }

    @Test
    void aRemovedLeaderHandsLeadershipOverAndLearnsThatItHasToEnd() throws Exception {
        try (TestGroup group = started()) {
            String leader = group.leaderId();
            assertThat(change(group, new MembershipChange.Remove(leader)))
                    .isInstanceOf(Response.ChangeAccepted.class);
            TestGroup.await(() -> !group.leaderId().equals(leader), "another leader");
            TestGroup.await(() -> voters(group).size() == 2, "two voters");
            TestGroup.await(
                    () ->
                            group.fatal.contains(
                                    leader + ": node " + leader + " was removed from its cluster"),
                    leader + " learns that it was removed: " + group.fatal);
        }
    }

    @Test
    void aLostDiskIsReplacedAndAHeldLockStays() throws Exception {
        try (TestGroup group = started()) {
            SessionId session = group.openSession();
            Outcome granted = group.perform(TestGroup.acquire(session, 1, "nightly"));
            String lost = group.follower();
            MembershipChange replace = new MembershipChange.Replace(lost, addresses(group, lost));
            assertThat(change(group, replace))
                    .isInstanceOfSatisfying(
                            Response.Refused.class,
                            refused -> assertThat(refused.message()).contains("is still running"));
            group.halt(lost);
            group.wipe(lost);
            while (change(group, replace) instanceof Response.Refused) {
                Thread.onSpinWait();
            }
            TestGroup.await(() -> voters(group).size() == 2, "the old disk has no vote");
            startEmpty(group, lost);
            awaitVoters(group, "n1", "n2", "n3");
            group.makeLeader(lost);
            assertThat(group.perform(TestGroup.acquire(session, 1, "nightly"))).isEqualTo(granted);
            assertThat(group.fatal).isEmpty();
        }
    }

    @Test
    void allMembersAreReplacedOneAfterTheOther() throws Exception {
        try (TestGroup group = started()) {
            SessionId session = group.openSession();
            Outcome granted = group.perform(TestGroup.acquire(session, 1, "nightly"));
            for (List<String> pair : List.of(List.of("n1", "n4"), List.of("n2", "n5"))) {
                startEmpty(group, pair.get(1));
                MembershipChange replace =
                        new MembershipChange.Replace(pair.get(0), addresses(group, pair.get(1)));
                while (change(group, replace) instanceof Response.Refused) {
                    Thread.onSpinWait();
                }
                TestGroup.await(
                        () ->
                                !voters(group).contains(pair.get(0))
                                        && membership(group).steps().isEmpty(),
                        pair + " replaced");
                group.halt(pair.get(0));
            }
            awaitVoters(group, "n3", "n4", "n5");
            assertThat(group.perform(TestGroup.acquire(session, 1, "nightly"))).isEqualTo(granted);
        }
    }

    @Test
    void aChangeGoesOnUnderTheNextLeader() throws Exception {
        try (TestGroup group = started()) {
            String lost = group.follower();
            group.halt(lost);
            group.wipe(lost);
            MembershipChange replace = new MembershipChange.Replace(lost, addresses(group, lost));
            while (change(group, replace) instanceof Response.Refused) {
                Thread.onSpinWait();
            }
            TestGroup.await(() -> voters(group).size() == 2, "the old disk has no vote");
            String leader = group.leaderId();
            group.halt(leader);
            group.start(leader);
            startEmpty(group, lost);
            awaitVoters(group, "n1", "n2", "n3");
        }
    }

    @Test
    void aMemberThatIsAwaitedCanBeRemovedAgain() throws Exception {
        try (TestGroup group = started()) {
            String lost = group.follower();
            group.halt(lost);
            while (change(group, new MembershipChange.Replace(lost, addresses(group, lost)))
                    instanceof Response.Refused) {
                Thread.onSpinWait();
            }
            TestGroup.await(() -> voters(group).size() == 2, "the old disk has no vote");
            assertThat(change(group, new MembershipChange.Remove(lost)))
                    .isInstanceOf(Response.ChangeAccepted.class);
            TestGroup.await(
                    () -> voters(group).size() == 2 && membership(group).steps().isEmpty(),
                    "two members");
        }
    }

    @Test
    void aMemberKeepsItsDiskAtAnotherAddress() throws Exception {
        try (TestGroup group = started();
                TestGroup elsewhere = new TestGroup(root.resolve("unused"), 1)) {
            SessionId session = group.openSession();
            String moving = group.follower();
            Member free = elsewhere.members.get(0);
            Member next = new Member(moving, free.raftHost(), free.raftPort(), "moved:1");
            MemberAddresses addresses =
                    new MemberAddresses(moving, next.raftAddress(), next.clientAddress());
            assertThat(change(group, new MembershipChange.Update(addresses)))
                    .isInstanceOf(Response.ChangeAccepted.class);
            TestGroup.await(() -> voters(group).size() == 2, "the old address has no vote");
            group.halt(moving);
            group.moveTo(moving, next);
            group.startAsItIs(moving, group.node(moving, Formats.NEWEST));
            awaitVoters(group, "n1", "n2", "n3");
            Outcome granted = group.perform(TestGroup.acquire(session, 1, "a"));
            group.makeLeader(moving);
            assertThat(group.perform(TestGroup.acquire(session, 1, "a"))).isEqualTo(granted);
        }
    }

    /** The cluster may have taken its disk down before the node knows that. */
    @Test
    void aNodeThatEndsWhileItWaitsReturnsWithTheSameDisk() throws Exception {
        try (TestGroup group = started()) {
            Path saved = group.data("n4").resolve("membership");
            RaftGroup waiting = group.node("n4", Formats.NEWEST);
            startEmpty(group, "n4", waiting);
            TestGroup.await(() -> Files.exists(saved), "it has saved its disk");
            String disk = disk(saved);
            waiting.halt();
            TestGroup.await(() -> !group.fatal.isEmpty(), "its start has ended");

            startEmpty(group, "n4");
            MembershipChange add = new MembershipChange.Add(addresses(group, "n4"));
            while (!(change(group, add) instanceof Response.ChangeAccepted)) {
                Thread.onSpinWait();
            }
            awaitVoters(group, "n1", "n2", "n3", "n4");
            assertThat(disk(saved)).isEqualTo(disk);
        }
    }

    private static String disk(Path membership) throws IOException {
        return Files.readAllLines(membership).stream()
                .filter(line -> line.startsWith("disk="))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aNewNodeIsRefusedWithAnotherClientAddressThanItsOwn() throws Exception {
        try (TestGroup group = started()) {
            startEmpty(group, "n4");
            MemberAddresses typo =
                    new MemberAddresses("n4", addresses(group, "n4").raft(), "typo:1");
            for (MembershipChange wrong :
                    List.of(
                            new MembershipChange.Add(typo),
                            new MembershipChange.Replace("n2", typo))) {
                TestGroup.await(
                        () ->
                                change(group, wrong) instanceof Response.Refused refused
                                        && refused.message()
                                                .contains("in its own \"members\", not typo:1"),
                        wrong + " is refused");
            }
            assertThat(membership(group).member("n4")).isEmpty();
        }
    }

    @Test
    void aNodeWhoseClientAddressIsInDoubtLeavesLeadershipToAnother() throws Exception {
        try (TestGroup group = started()) {
            TestGroup.await(
                    () ->
                            group.nodes.values().stream()
                                    .allMatch(node -> health(node).failureTolerance() == 1),
                    "all reach each other");
            group.makeLeader("n1");
            for (String id : List.of("n1", "n2")) {
                TestGroup.await(
                        () -> change(group, typoFor(group, id)) instanceof Response.ChangeAccepted,
                        id + " is updated");
            }
            TestGroup.await(() -> group.leaderId().equals("n3"), "n3 leads");
            TestGroup.await(
                    () -> health(group.leader()).addressMismatches().size() == 2, "n3 knows why");
            assertThat(change(group, typoFor(group, "n3")))
                    .isInstanceOfSatisfying(
                            Response.Refused.class,
                            refused ->
                                    assertThat(refused.message())
                                            .contains("no other voter could lead"));
        }
    }

    private static MembershipChange typoFor(TestGroup group, String id) {
        return new MembershipChange.Update(
                new MemberAddresses(id, addresses(group, id).raft(), id + "-typo:1"));
    }

    private static ClusterHealth health(RaftGroup node) {
        return new ClusterHealth(node.view().members());
    }

    @Test
    void aFollowerNoticesThatAnotherFollowerFallsSilent() throws Exception {
        try (TestGroup group = started()) {
            group.makeLeader("n1");
            RaftGroup follower = group.nodes.get("n2");
            TestGroup.await(() -> health(follower).failureTolerance() == 1, "n2 reaches all");
            group.isolate("n3");
            TestGroup.await(
                    () ->
                            health(follower)
                                    .warnings()
                                    .equals(
                                            List.of(
                                                    "failure tolerance is 0 instead of 1 (n3 is unreachable)")),
                    "n2 misses n3");
            group.heal();
            TestGroup.await(() -> health(follower).warnings().isEmpty(), "n3 is back");
        }
    }
}
