package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.membership.GroupSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** New clusters, and members that return without their data. */
class LostDiskTest {
    @TempDir Path root;

    private static CompletableFuture<RaftGroup> starting(TestGroup group, String id) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return group.startAsItIs(id, group.node(id, Formats.NEWEST));
                    } catch (NodeStartException refused) {
                        throw new IllegalStateException(refused.getMessage(), refused);
                    }
                },
                task -> new Thread(task, "start " + id).start());
    }

    private static void bootstrap(TestGroup group) {
        CompletableFuture.allOf(
                        group.members.stream()
                                .map(member -> starting(group, member.id()))
                                .toArray(CompletableFuture[]::new))
                .join();
    }

    @Test
    void aNewClusterStartsWhenAllItsMembersAreUp() throws Exception {
        try (TestGroup group = new TestGroup(root, 3)) {
            CompletableFuture<RaftGroup> first = starting(group, "n1");
            CompletableFuture<RaftGroup> second = starting(group, "n2");
            TestGroup.await(() -> Files.notExists(group.data("n1")), "nothing is written");
            assertThat(first).isNotDone();
            assertThat(second).isNotDone();
            CompletableFuture.allOf(first, second, starting(group, "n3")).join();
            assertThat(group.openSession()).isNotNull();
            group.awaitEqualStates();

            // From then on a majority suffices.
            group.haltAll();
            group.startAsItIs("n1", group.node("n1", Formats.NEWEST));
            group.startAsItIs("n3", group.node("n3", Formats.NEWEST));
            assertThat(group.openSession()).isNotNull();
        }
    }

    @Test
    void aHeldLockOutlivesADiskThatIsLostWhileAnotherNodeIsDown() throws Exception {
        try (TestGroup group = new TestGroup(root, 3)) {
            bootstrap(group);
            String down = group.follower();
            group.halt(down);
            SessionId session = group.openSession();
            Outcome granted = group.perform(TestGroup.acquire(session, 1, "nightly"));
            String leader = group.leaderId();
            String lost =
                    group.nodes.keySet().stream()
                            .filter(id -> !id.equals(leader))
                            .findFirst()
                            .orElseThrow();
            group.haltAll();
            group.wipe(lost);

            group.startAsItIs(down, group.node(down, Formats.NEWEST));
            assertThatThrownBy(() -> starting(group, lost).join())
                    .hasMessageContainingAll(
                            lost, "has no data in " + group.data(lost), "members replace " + lost);
            assertThat(group.data(lost)).doesNotExist();

            group.startAsItIs(leader, group.node(leader, Formats.NEWEST));
            assertThat(group.perform(TestGroup.acquire(session, 1, "nightly"))).isEqualTo(granted);
        }
    }

    /** The cluster must be safe even if the node with the empty disk takes itself for a member. */
    @Test
    void peersDoNotHearAMemberThatHasAnotherDisk() throws Exception {
        try (TestGroup group = new TestGroup(root, 3)) {
            bootstrap(group);
            String lost = group.follower();
            group.halt(lost);
            String down = group.follower();
            group.halt(down);
            group.wipe(lost);

            // The test makes it a member, with a disk id that no other member knows.
            group.start(lost, group.node(lost, Formats.NEWEST));
            TestGroup.await(
                    () -> group.nodes.values().stream().noneMatch(RaftGroup::isLeading),
                    "the leader has no majority without the others");
            assertThat(
                            Polling.until(
                                    () ->
                                            group.nodes.values().stream()
                                                    .anyMatch(RaftGroup::isLeading),
                                    Polling.deadlineIn(java.time.Duration.ofSeconds(3))))
                    .as("a leader elected with the vote of an empty disk")
                    .isFalse();
            group.startAsItIs(down, group.node(down, Formats.NEWEST));
            assertThat(group.openSession()).isNotNull();
        }
    }

    @Test
    void aNodeWhoseOwnAddressContradictsTheLogRefusesToStartAndNamesBoth() throws Exception {
        try (TestGroup group = new TestGroup(root, 3);
                TestGroup moved = new TestGroup(root, 3)) {
            bootstrap(group);
            group.haltAll();
            GroupSettings old = group.settings("n1");
            GroupSettings settings =
                    new GroupSettings(
                            old.cluster(),
                            "n1",
                            moved.members,
                            old.storage(),
                            old.network(),
                            old.tuning(),
                            true);
            RaftGroup node = new RaftGroup(settings, (what, cause) -> {});
            assertThatThrownBy(() -> group.startAsItIs("n1", node))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContainingAll(
                            moved.members.get(0).raftAddress(), group.members.get(0).raftAddress());
        }
    }
}
