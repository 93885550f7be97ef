package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.CliRequests.ResetPeerRequest;

import io.netty.buffer.ByteBuf;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Daemons;
import io.raftlock.server.Patience;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.group.RaftGroup;
import io.raftlock.server.raft.group.TestGroup;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Field;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The transport between three real nodes in one JVM. */
class ClusterTest {
    private TestGroup group;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        group = TestGroup.started(dir, 3);
        group.perform(new Command.Stamp());
        group.awaitEqualStates();
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void everyNodeCanGetTheReadIndex() {
        for (Node engine : engines()) {
            CompletableFuture<Status> outcome = new CompletableFuture<>();
            engine.readIndex(
                    new byte[0],
                    new ReadIndexClosure() {
                        @Override
                        public void run(Status status, long index, byte[] context) {
                            outcome.complete(status);
                        }
                    });
            assertThat(outcome).succeedsWithin(Patience.LONG).matches(Status::isOk);
        }
    }

    @Test
    void recoversSoonAfterAllConnectionsWereReset() throws Exception {
        AtomicBoolean stopped = new AtomicBoolean();
        AtomicInteger committed = new AtomicInteger();
        Runnable load =
                () -> {
                    while (!stopped.get()) {
                        group.perform(new Command.Stamp());
                        committed.incrementAndGet();
                    }
                };
        List<Thread> threads = Stream.generate(() -> Daemons.start("load", load)).limit(4).toList();
        try {
            for (int round = 0; round < 5; round++) {
                committed.set(0);
                TestGroup.await(() -> committed.get() > 50, "the load runs");

                for (RaftGroup node : group.nodes.values()) {
                    serverOf(node).closeConnections();
                }

                Await.until(
                        "a node commits",
                        Duration.ofSeconds(3),
                        () -> group.nodes.values().stream().anyMatch(ClusterTest::commits));
            }
        } finally {
            stopped.set(true);
        }
        assertThat(Daemons.joinAll(threads, Patience.LONG)).isTrue();
        group.awaitEqualStates();
    }

    @Test
    void membershipRequestsCloseTheConnectionAndChangeNothing() throws Exception {
        RaftGroup leader = group.leader();
        Node engine = engines().stream().filter(Node::isLeader).findFirst().orElseThrow();
        List<PeerId> peers = engine.listPeers();
        byte[] reset =
                ResetPeerRequest.newBuilder()
                        .setGroupId(group.cluster)
                        .setPeerId(engine.getLeaderId().toString())
                        .addNewPeers(engine.getLeaderId().toString())
                        .build()
                        .toByteArray();

        for (int code = RaftMessage.values().length + 1; code < 64; code++) {
            try (Socket socket = NettyRpcServerTest.connect(serverOf(leader))) {
                ByteBuf frame = FrameTest.sealed(FrameTest.header(0, code).writeBytes(reset));
                frame.readBytes(socket.getOutputStream(), frame.readableBytes());

                NettyRpcServerTest.assertClosed(socket);
            }
        }

        assertThat(engine.isLeader()).isTrue();
        assertThat(engine.listPeers()).isEqualTo(peers);
        assertThat(commits(leader)).isTrue();
    }

    private List<Node> engines() {
        List<Node> engines = NodeManager.getInstance().getNodesByGroupId(group.cluster);
        assertThat(engines).hasSize(3);
        return engines;
    }

    private static boolean commits(RaftGroup node) {
        return TestGroup.verdict(node, new Command.Stamp()) instanceof Verdict.Done;
    }

    private static NettyRpcServer serverOf(RaftGroup node) throws ReflectiveOperationException {
        Field server = RaftGroup.class.getDeclaredField("server");
        server.setAccessible(true);
        return (NettyRpcServer) server.get(node);
    }
}
