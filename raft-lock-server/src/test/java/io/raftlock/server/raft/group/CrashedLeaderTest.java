package io.raftlock.server.raft.group;

import static io.raftlock.server.raft.group.TestGroup.await;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.raftlock.server.lock.Command;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.Tuning;
import io.raftlock.server.raft.engine.EngineElections;
import io.raftlock.server.raft.progress.Sample;
import io.raftlock.server.raft.transport.LinkFaults;
import io.raftlock.server.raft.transport.RaftMessage;
import io.raftlock.server.raft.transport.TransportSecurity;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** With an election timeout of an hour, every election here is an early one. */
class CrashedLeaderTest {
    private static final Tuning PATIENT = new Tuning(3_600_000, 200, 0, 0, 8, 16_384);

    @TempDir Path root;
    private TestGroup group;
    private final Set<Channel> accepted = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aCrashedLeaderIsReplacedAgainAndAgain() throws Exception {
        start(3);
        for (int round = 0; round < 3; round++) {
            String leader = group.leaderId();
            crash(leader);
            group.openSession();
            group.start(leader);
            group.awaitEqualStates();
        }
    }

    @Test
    void ofFiveNodesTheSuccessorMayCrashToo() throws Exception {
        start(5);
        crash(group.leaderId());
        crash(group.leaderId());

        group.openSession();
        group.awaitEqualStates();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theSurvivorWithTheLongerLogWinsWhateverItsAddress(int lagging) throws Exception {
        start(3);
        String leader = group.leaderId();
        withholdEntriesFrom(followers().get(lagging));
        String complete = followers().get(1 - lagging);
        group.openSession();

        group.halt(leader);
        group.faults = LinkFaults.NONE;

        assertThat(group.leaderId()).isEqualTo(complete);
    }

    @Test
    void aWinnerThatIsFarBehindInApplyingHandsLeadershipOver() throws Exception {
        start(3);
        String leader = group.leaderId();
        String behind = followers().get(0);
        String other = followers().get(1);
        CountDownLatch reading = new CountDownLatch(1);
        CompletableFuture<Void> done = new CompletableFuture<>();
        RaftGroup stuck = group.nodes.get(behind);
        new Thread(
                        () ->
                                stuck.read(
                                        state -> {
                                            reading.countDown();
                                            done.join();
                                            return true;
                                        }))
                .start();
        try {
            reading.await();
            for (int entry = 0; entry < Sample.MAX_BACKLOG + 10; entry++) {
                group.perform(new Command.Stamp());
            }
            // With the longer log, it is the only one that can win.
            withholdEntriesFrom(other);
            group.openSession();
            group.halt(leader);
            group.faults = LinkFaults.NONE;
            assertThat(group.leaderId()).isEqualTo(other);
            group.openSession();
        } finally {
            done.complete(null);
        }
        group.awaitEqualStates();
    }

    /** The engine names a successor as it shuts down, which competes with the early election. */
    @Test
    void aLeaderThatHaltsIsReplaced() throws Exception {
        start(3);
        group.halt(group.leaderId());

        group.openSession();
    }

    @Test
    void resetsStartNoElection() throws Exception {
        start(3);
        long term = group.leader().leadership().term();
        AtomicInteger requests = new AtomicInteger();
        group.faults =
                (from, to, message) -> {
                    if (message == RaftMessage.REQUEST_VOTE_REQUEST) {
                        requests.incrementAndGet();
                    }
                    return LinkFaults.Fate.DELIVERED;
                };

        for (int round = 0; round < 10; round++) {
            group.nodes.keySet().forEach(this::resetConnectionsTo);
            group.openSession();
        }

        assertThat(requests).hasValue(0);
        assertThat(group.leader().leadership().term()).isEqualTo(term);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void refusalsThatOnlyAMinoritySeesDeposeNobody(int size) throws Exception {
        start(size);
        String leader = group.leaderId();
        long term = group.leader().leadership().term();
        List<String> minority = followers().subList(0, size / 2);
        List<Integer> ports = minority.stream().map(this::port).toList();
        AtomicInteger leadersAnswers = new AtomicInteger();
        group.faults =
                (from, to, message) -> {
                    if (message == RaftMessage.REQUEST_VOTE_RESPONSE
                            && from.getPort() == port(leader)) {
                        leadersAnswers.incrementAndGet();
                    }
                    return fate(
                            message == RaftMessage.APPEND_ENTRIES_REQUEST
                                    && ports.contains(to.getPort()));
                };

        connectionsTo(leader).get(0).parent().close().syncUninterruptibly();
        minority.forEach(this::resetConnectionsTo);
        await(() -> leadersAnswers.get() >= 5, "pre-votes");
        group.faults = LinkFaults.NONE;
        minority.forEach(this::resetConnectionsTo);

        group.openSession();
        group.awaitEqualStates();
        for (RaftGroup node : group.nodes.values()) {
            await(() -> node.leadership().leaderId().equals(leader), "the same leader");
            assertThat(node.leadership().term()).isEqualTo(term);
        }
    }

    private void start(int size) throws Exception {
        group = new TestGroup(root, size, PATIENT);
        group.security =
                new TransportSecurity() {
                    @Override
                    public void secureInbound(ChannelPipeline pipeline) {
                        accepted.add(pipeline.channel());
                    }

                    @Override
                    public void secureOutbound(ChannelPipeline pipeline, Endpoint peer) {}
                };
        group.startAll();
        EngineElections first =
                new EngineElections(
                        NodeManager.getInstance().getNodesByGroupId(group.cluster).get(0));
        long firstTerm = first.term();
        first.abandonVote();
        await(
                () -> {
                    if (first.term() == firstTerm) {
                        first.requestPreVotes();
                    }
                    return first.hasLeader();
                },
                "a first leader");
        group.openSession();
        group.awaitEqualStates();
    }

    /** Halts the node without the engine's last word, as if its process were killed. */
    private void crash(String id) {
        group.faults = (from, to, message) -> fate(message == RaftMessage.TIMEOUT_NOW_REQUEST);
        group.halt(id);
    }

    /** Withholds those of the present leader, and its last word. */
    private void withholdEntriesFrom(String id) {
        int leader = port(group.leaderId());
        group.faults =
                (from, to, message) ->
                        fate(
                                from.getPort() == leader
                                        && (message == RaftMessage.TIMEOUT_NOW_REQUEST
                                                || (message == RaftMessage.APPEND_ENTRIES_REQUEST
                                                        && to.getPort() == port(id))));
    }

    private static LinkFaults.Fate fate(boolean isLost) {
        return isLost ? LinkFaults.Fate.LOST : LinkFaults.Fate.DELIVERED;
    }

    private List<String> followers() {
        String leader = group.leaderId();
        return group.members.stream().map(Member::id).filter(id -> !id.equals(leader)).toList();
    }

    private void resetConnectionsTo(String id) {
        connectionsTo(id).forEach(channel -> channel.close().syncUninterruptibly());
    }

    private List<Channel> connectionsTo(String id) {
        return accepted.stream()
                .filter(Channel::isActive)
                .filter(
                        channel ->
                                channel.parent().localAddress() instanceof InetSocketAddress at
                                        && at.getPort() == port(id))
                .toList();
    }

    private int port(String id) {
        return group.members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow()
                .raftPort();
    }
}
