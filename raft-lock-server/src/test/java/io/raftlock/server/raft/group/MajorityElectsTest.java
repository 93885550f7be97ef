package io.raftlock.server.raft.group;

import static io.raftlock.server.raft.group.MembershipChangeTest.addresses;
import static io.raftlock.server.raft.group.MembershipChangeTest.awaitVoters;
import static io.raftlock.server.raft.group.MembershipChangeTest.change;
import static io.raftlock.server.raft.group.MembershipChangeTest.membership;
import static io.raftlock.server.raft.group.MembershipChangeTest.startEmpty;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.Effort;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.engine.EngineElections;
import io.raftlock.server.raft.transport.LinkFaults;
import io.raftlock.server.raft.transport.RaftMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/** Any majority of the voters elects a leader, whichever changes its nodes have missed. */
class MajorityElectsTest {
    private static final int STEPS = 6;
    private static final int MAX_VOTERS = 5;

    /** The voters, from the oldest to the newest. */
    private final List<String> voters = new ArrayList<>(List.of("n1", "n2", "n3"));

    private final Queue<String> spares = new ArrayDeque<>(List.of("n4", "n5", "n6", "n7"));
    private TestGroup group;
    private SessionId session;
    private Outcome granted;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        group = new TestGroup(root, voters.size() + spares.size());
        group.spares.addAll(spares);
        for (String id : voters) {
            group.start(id);
        }
        group.perform(new Command.RaiseFormat(Formats.NEWEST));
        TestGroup.await(() -> membership(group).isKnown(), "the membership is known");
        session = group.openSession();
        granted = acquire();
        group.awaitEqualStates();
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aMemberThatMissedTwoAdditionsVotesForTheNewMembers() throws Exception {
        group.halt("n3");
        add();
        add();

        runOnly(List.of("n3", "n4", "n5"));

        assertThat(acquire()).isEqualTo(granted);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Effort.scale(30));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aMajorityElectsAfterAnyHistoryOfAbsencesAndChanges(long seed) throws Exception {
        Random random = new Random(seed);
        group.halt(voters.get(random.nextInt(voters.size())));
        for (int steps = 0; steps < STEPS; ) {
            steps += tryStep(random) ? 1 : 0;
        }

        // The hardest majority: those who are absent, with the members that they know least.
        List<String> majority = new ArrayList<>(voters);
        Collections.reverse(majority);
        majority.sort((one, other) -> Boolean.compare(isUp(one), isUp(other)));
        runOnly(majority.subList(0, voters.size() / 2 + 1));

        assertThat(acquire()).isEqualTo(granted);
        group.awaitEqualStates();
    }

    /** Takes a random step, unless it would leave no majority running. */
    private boolean tryStep(Random random) throws NodeStartException {
        String id = voters.get(random.nextInt(voters.size()));
        long othersUp = voters.stream().filter(each -> !each.equals(id) && isUp(each)).count();
        int choice = random.nextInt(10);
        if (choice < 4 && voters.size() < MAX_VOTERS && !spares.isEmpty()) {
            add();
        } else if (choice >= 4 && choice < 7 && voters.size() > 3 && othersUp > voters.size() / 2) {
            remove(id);
            if (isUp(id)) {
                group.halt(id);
            }
        } else if (choice == 7 && !isUp(id)) {
            restart(id);
        } else if (choice == 8 && isUp(id) && othersUp > voters.size() / 2) {
            group.halt(id);
        } else if (choice == 9 && isUp(id)) {
            assertThat(group.takeSnapshot(id)).isTrue();
        } else {
            return false;
        }
        return true;
    }

    @Test
    void aRemovedNodeThatKeepsCampaigningDisturbsNobody() throws Exception {
        group.makeLeader("n1");
        PeerId removed = group.peer("n3");
        AtomicInteger requests = new AtomicInteger();
        // Only its vote requests get through, so it never learns of its removal.
        group.faults =
                (from, to, message) -> {
                    boolean isCampaign =
                            from.equals(removed.getEndpoint())
                                    && message == RaftMessage.REQUEST_VOTE_REQUEST;
                    if (isCampaign) {
                        requests.incrementAndGet();
                    }
                    return !isCampaign
                                    && (from.equals(removed.getEndpoint())
                                            || to.equals(removed.getEndpoint()))
                            ? LinkFaults.Fate.LOST
                            : LinkFaults.Fate.DELIVERED;
                };
        long term = elections("n3").term();
        remove("n3");
        awaitMore(requests);

        // Without a leader, only its outdated log speaks against it.
        group.halt("n1");
        TestGroup.await(() -> !elections("n2").hasLeader(), "n2 misses its leader");
        awaitMore(requests);
        RequestVoteRequest.Builder request =
                RequestVoteRequest.newBuilder()
                        .setGroupId(group.cluster)
                        .setServerId(removed.toString())
                        .setPeerId(group.peer("n2").toString())
                        .setPreVote(true)
                        .setTerm(Long.MAX_VALUE)
                        .setLastLogTerm(term)
                        .setLastLogIndex(engine("n3").getLastLogIndex());
        assertThat(elections("n2").wouldVoteFor(request.build())).isFalse();
        assertThat(elections("n2").wouldVoteFor(request.setLastLogTerm(Long.MAX_VALUE).build()))
                .isTrue();
        assertThat(elections("n3").term())
                .as("the term of a node that won no pre-vote")
                .isEqualTo(term);

        restart("n1");
        assertThat(acquire()).isEqualTo(granted);
        assertThat(group.leaderId()).isNotEqualTo("n3");
    }

    private static void awaitMore(AtomicInteger requests) {
        int target = requests.get() + 6;
        TestGroup.await(() -> requests.get() >= target, "the removed node asks for votes");
    }

    private NodeImpl engine(String id) {
        return (NodeImpl) NodeManager.getInstance().get(group.cluster, group.peer(id));
    }

    private EngineElections elections(String id) {
        return new EngineElections(engine(id));
    }

    private Outcome acquire() {
        return group.perform(TestGroup.acquire(session, 1, "nightly"));
    }

    private boolean isUp(String id) {
        return group.nodes.containsKey(id);
    }

    private void add() {
        String id = spares.remove();
        voters.add(id);
        startEmpty(group, id);
        complete(new MembershipChange.Add(addresses(group, id)));
        TestGroup.await(() -> isUp(id), id + " has started");
    }

    private void remove(String id) {
        voters.remove(id);
        complete(new MembershipChange.Remove(id));
    }

    private void complete(MembershipChange change) {
        TestGroup.await(
                () -> change(group, change) instanceof Response.ChangeAccepted,
                change + " is accepted");
        awaitVoters(group, voters.stream().sorted().toArray(String[]::new));
    }

    private void restart(String id) throws NodeStartException {
        group.startAsItIs(id, group.node(id, Formats.NEWEST));
    }

    /** Halts all nodes first, so that no leader can bring the absent ones up to date. */
    private void runOnly(List<String> ids) throws NodeStartException {
        group.haltAll();
        for (String id : ids) {
            restart(id);
        }
    }
}
