package io.raftlock.server.raft.group;

import static io.raftlock.server.raft.group.TestGroup.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.Patience;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.Tuning;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.transport.LinkFaults;
import io.raftlock.server.raft.transport.RaftMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Nodes that run and answer heartbeats, but do not do their work. */
class HalfWorkingFaultsTest {
    @TempDir Path root;

    private final Set<String> stuck = ConcurrentHashMap.newKeySet();
    private TestGroup group;

    @BeforeEach
    void start() throws Exception {
        start(root, 3);
    }

    private void start(Path folder, int size) throws Exception {
        group = new TestGroup(folder, size, new Tuning(1_000, 200, 0, 0, 8, 16_384));
        for (int node = 1; node <= size; node++) {
            String id = "n" + node;
            group.observers.put(
                    id,
                    List.of(
                            (index, term, entry) ->
                                    Polling.until(
                                            () -> !stuck.contains(id),
                                            Polling.deadlineIn(Patience.LONG.multipliedBy(2)))));
        }
        group.startAll();
        group.openSession();
        group.awaitEqualStates();
    }

    @AfterEach
    void stop() {
        stuck.clear();
        group.close();
    }

    @Test
    void aLeaderThatCannotApplyGivesWayAndIsReportedAsBehind() {
        String first = group.leaderId();
        stuck.add(first);
        group.leader().propose(new Command.Stamp(), verdict -> {});

        await(() -> !group.leaderId().equals(first), "another node leads");
        assertThat(group.perform(new Command.Stamp())).isEqualTo(new Outcome.Done());
        await(() -> group.leader().progress().behind().equals(List.of(first)), "it is behind");
        assertThat(
                        new ClusterHealth(
                                        group.leader().view().members(), group.leader().progress())
                                .warnings())
                .containsExactly(
                        "failure tolerance is 0 instead of 1 ("
                                + first
                                + " is stalled or far behind)");
        await(
                () -> group.nodes.get(first).leadership().leaderId().equals(group.leaderId()),
                "it names its successor");

        stuck.clear();
        await(() -> group.leader().progress().behind().isEmpty(), "it has caught up");
        assertThat(group.fatal).isEmpty();
    }

    @Test
    void aRequestedHandoverPassesOverAStalledVoter() {
        group.makeLeader("n1");
        stall("n2");

        assertThat(group.leader().transferLeadership(Polling.deadlineIn(Patience.LONG))).isTrue();

        assertThat(group.leaderId()).isEqualTo("n3");
    }

    @Test
    void aTransferToAStalledVoterIsRefused() {
        RaftGroup leader = leadBesideAStalledVoter();
        long term = leader.leadership().term();
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();

        leader.transferLeadership("n2", refusal::complete);

        assertThat(refusal.join()).get().asString().startsWith("n2 is stalled or far behind");
        assertThat(leader.isLeading()).isTrue();
        assertThat(leader.leadership().term()).isEqualTo(term);
    }

    @Test
    void oneToAVoterThatHasJustRecoveredIsNot() {
        RaftGroup leader = leadBesideAStalledVoter();
        stuck.clear();
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();

        leader.transferLeadership("n2", refusal::complete);

        assertThat(refusal.join()).isEmpty();
        assertThat(group.leaderId()).isEqualTo("n2");
    }

    private RaftGroup leadBesideAStalledVoter() {
        group.makeLeader("n1");
        RaftGroup leader = group.nodes.get("n1");
        group.perform(new Command.RaiseFormat(Formats.NEWEST));
        await(() -> leader.read(LockStateMachine::membership).isKnown(), "the members are known");
        stall("n2");
        return leader;
    }

    @Test
    void noVoterIsRemovedWhileTheRestWouldNeedAStalledOne() {
        RaftGroup leader = leadBesideAStalledVoter();
        CompletableFuture<Response> response = new CompletableFuture<>();
        leader.changeMembership(new MembershipChange.Remove("n3"), response::complete);
        assertThat(response.join()).asString().contains("no majority", "n2", "far behind");

        // A removal that was accepted before the stall waits.
        Membership members = leader.read(LockStateMachine::membership);
        group.perform(
                new Command.SetMembership(
                        members.withSteps(List.of(new MembershipStep.Remove("n3")))));
        long index = leader.progress().appliedIndex();
        await(() -> leader.progress().appliedIndex() > index + 8, "it has waited");
        assertThat(leader.read(LockStateMachine::membership).voters()).hasSize(3);

        stuck.clear();
        await(() -> leader.read(LockStateMachine::membership).voters().size() == 2, "n3 has left");
    }

    @Test
    void aLeaderThatIsBeingRemovedLetsAVoterCatchUpFirst(@TempDir Path other) throws Exception {
        group.close();
        start(other, 4);
        RaftGroup leader = leadBesideAStalledVoter();
        long term = leader.leadership().term();
        long index = leader.progress().appliedIndex();

        leader.changeMembership(new MembershipChange.Remove("n1"), response -> {});
        // Each attempt to advance the change appends an entry.
        await(() -> leader.progress().appliedIndex() > index + 5, "it has waited");
        assertThat(leader.leadership().term()).isEqualTo(term);

        stuck.clear();
        await(() -> !group.leaderId().equals("n1"), "it hands over");
    }

    @Test
    void aTransferIsRefusedWhileAMajorityIsStalled() {
        group.makeLeader("n1");
        RaftGroup leader = group.nodes.get("n1");
        stall("n2");
        stuck.add("n1");
        leader.propose(new Command.Stamp(), verdict -> {});
        await(() -> leader.progress().behind().size() == 2, "both are behind");

        assertTransferIsRefused(leader);
    }

    @Test
    void soIsOneBeforeAnyReportShowsTheStall() {
        RaftGroup leader = group.leader();
        stuck.addAll(group.nodes.keySet());

        assertTransferIsRefused(leader);
    }

    @Test
    void soIsOneWhileTheStalledLeadersQueueIsFull() {
        RaftGroup leader = group.leader();
        long term = leader.leadership().term();
        stuck.addAll(group.nodes.keySet());
        for (int i = 0; i < 16_384 + Proposer.RESERVED_FOR_LEADER; i++) {
            leader.propose(term, new Command.Stamp(), verdict -> {});
        }

        assertTransferIsRefused(leader);
    }

    private static void assertTransferIsRefused(RaftGroup leader) {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        leader.transferLeadership("", refusal::complete);

        assertThat(refusal.join().orElseThrow()).contains("no healthy majority", "status");
        assertThat(leader.isLeading()).isTrue();
    }

    private void stall(String follower) {
        stuck.add(follower);
        group.openSession();
        await(() -> group.leader().progress().behind().equals(List.of(follower)), "it is behind");
    }

    @Test
    void aLeaderWithABlockedServingThreadGivesWay() throws Exception {
        String id = group.follower();
        group.halt(id);
        AtomicBoolean isBlocked = new AtomicBoolean();
        RaftGroup node = group.node(id, Engine.snapshots());
        node.watchService(
                List.of(
                        task -> {
                            if (!isBlocked.get()) {
                                task.run();
                            }
                        }),
                Long.MAX_VALUE);
        group.start(id, node);
        group.makeLeader(id);

        isBlocked.set(true);

        await(() -> !group.leaderId().equals(id), "another node leads");
    }

    @Test
    void aClusterThatIsStuckEverywhereKeepsItsLeaderAndAllNodesSaySo() {
        String leader = group.leaderId();
        stuck.addAll(group.nodes.keySet());
        group.leader().propose(new Command.Stamp(), verdict -> {});

        String reason =
                "the leader " + leader + " is stalled: it has not applied a committed entry";
        group.nodes
                .values()
                .forEach(
                        node -> await(() -> node.progress().obstacle().startsWith(reason), reason));
        await(
                () -> group.leader().progress().obstacle().matches(".*slow followers: n., n.\\)"),
                "it names the slow followers");

        stuck.clear();
        group.nodes
                .values()
                .forEach(node -> await(() -> node.progress().obstacle().isEmpty(), "it can grant"));
    }

    @Test
    void anElectionSucceedsIfVotesTakeLongerThanItsTimeout() {
        group.faults =
                (from, to, message) ->
                        LinkFaults.Fate.delayed(
                                Duration.ofMillis(
                                        message == RaftMessage.REQUEST_VOTE_RESPONSE
                                                        && isCandidate(to.toString())
                                                ? 1_500
                                                : 0));
        group.halt(group.leaderId());

        assertThat(group.perform(new Command.Stamp())).isEqualTo(new Outcome.Done());
    }

    /** A pre-vote, which a follower requests, needs no disk. */
    private boolean isCandidate(String address) {
        return group.members.stream()
                .filter(member -> member.raftAddress().equals(address))
                .map(member -> group.nodes.get(member.id()))
                .anyMatch(node -> node != null && node.leadership().role().equals("CANDIDATE"));
    }

    @Test
    void noSnapshotIsTakenWhileAFollowerReceivesOne() throws Exception {
        String late = group.follower();
        group.halt(late);
        truncateLogOf(group.leaderId());
        group.faults =
                (from, to, message) ->
                        LinkFaults.Fate.delayed(
                                Duration.ofSeconds(
                                        message == RaftMessage.GET_FILE_RESPONSE ? 2 : 0));
        RaftGroup follower = group.start(late);

        await(
                () -> {
                    group.openSession();
                    return !TestGroup.trySnapshot(group.leader());
                },
                "snapshots are postponed");

        assertThat(follower.read(LockStateMachine::sessionCount)).isLessThan(4);
        group.faults = LinkFaults.NONE;
        group.awaitEqualStates();
        assertThat(group.takeSnapshot(group.leaderId())).isTrue();
    }

    @Test
    void heartbeatsGoOnIfOneIsLostDuringASnapshotTransfer() throws Exception {
        String late = group.follower();
        truncateLogOf(late);
        group.halt(late);
        RaftGroup follower = group.start(late);
        truncateLogOf(late);
        group.isolate(late);
        truncateLogOf(group.leaderId());

        AtomicReference<Endpoint> receiver = new AtomicReference<>();
        AtomicInteger heartbeats = new AtomicInteger();
        group.faults =
                (from, to, message) -> {
                    if (message == RaftMessage.GET_FILE_RESPONSE) {
                        receiver.set(to);
                        return LinkFaults.Fate.delayed(Duration.ofSeconds(1));
                    }
                    boolean isHeartbeat =
                            message == RaftMessage.APPEND_ENTRIES_REQUEST
                                    && to.equals(receiver.get());
                    return isHeartbeat && heartbeats.incrementAndGet() == 1
                            ? LinkFaults.Fate.LOST
                            : LinkFaults.Fate.DELIVERED;
                };
        group.heal();
        group.awaitEqualStates();
        assertThat(heartbeats).hasPositiveValue();

        // Only a heartbeat tells a follower that the last entry is committed.
        SessionId last = group.openSession();
        await(
                () -> follower.read(state -> state.lastCommand(last).isPresent()),
                "it applies the last entry");
    }

    private void truncateLogOf(String id) {
        for (int round = 0; round < 3; round++) {
            SessionId last = group.openSession();
            await(
                    () -> group.nodes.get(id).read(state -> state.lastCommand(last).isPresent()),
                    id + " is up to date");
            assertThat(group.takeSnapshot(id)).isTrue();
        }
    }

    @Test
    void aNodeWhoseDiskWasRolledBackStopsAndStaysDown() throws Exception {
        String id = group.follower();
        group.halt(id);
        Path copy = root.resolve("copy");
        StoredFiles.copyTree(group.data(id), copy);
        group.start(id);
        group.openSession();
        group.awaitEqualStates();
        group.halt(id);
        Files.move(group.data(id), root.resolve("newer"));
        Files.move(copy, group.data(id));

        group.start(id);

        await(() -> !group.fatal.isEmpty(), "it stops");
        assertThat(group.fatal)
                .singleElement()
                .asString()
                .startsWith(id)
                .contains("rolled back", "members replace " + id);
        group.haltAll();
        assertThatThrownBy(() -> group.start(id))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("rolled back");
    }
}
