package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ClosureQueueImpl;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.ThreadId;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.ByteString;

import io.raftlock.server.Patience;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.group.TestGroup;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What this package relies on beyond JRaft's API. If a test fails after an upgrade of jraft-core,
 * the class that it names has to follow.
 */
class JRaftInternalsTest {
    private static final long NO_SUCH_TERM = 1_000_000;

    @TempDir Path root;

    @Test
    void theTextOfAStatusTellsThatAnEntryWasNotAppended() throws Exception {
        try (TestGroup group = TestGroup.started(root, 3)) {
            assertThat(group.leader().isLeading()).isTrue();
            for (Node node : NodeManager.getInstance().getNodesByGroupId(group.cluster)) {
                CompletableFuture<Status> refusal = new CompletableFuture<>();
                Task task = new Task(ByteBuffer.allocate(1), refusal::complete);
                task.setExpectedTerm(NO_SUCH_TERM);
                node.apply(task);
                Status status = refusal.get(Patience.SECONDS, TimeUnit.SECONDS);
                assertThat(ApplyStatus.verdict(status))
                        .as("ApplyStatus does not know the text of %s", status)
                        .isEqualTo(new Verdict.NotLeader());
            }
        }
    }

    @Test
    void theThreadThatAppendsHasItsName() throws Exception {
        try (TestGroup group = TestGroup.started(root, 1)) {
            assertThat(group.leader().isLeading()).isTrue();
            assertThat(Thread.getAllStackTraces().keySet())
                    .as("EnginePool.APPENDING_QUEUE names no thread")
                    .anyMatch(thread -> thread.getName().startsWith(EnginePool.APPENDING_QUEUE));
        }
    }

    /**
     * The module raft-lock-engine-queues gives a thread of its own to the queue with this strategy.
     */
    @Test
    void onlyTheQueueOfTheLogWaitsWithATimeout() throws IOException {
        String strategy = "/disruptor/TimeoutBlockingWaitStrategy";
        assertThat(constants(LogManagerImpl.class)).contains(strategy);
        for (Class<?> other :
                new Class<?>[] {NodeImpl.class, FSMCallerImpl.class, ReadOnlyServiceImpl.class}) {
            assertThat(constants(other)).as(other.getName()).doesNotContain(strategy);
        }
    }

    @Test
    void thePropertiesThatEngineSetsAreRead() throws IOException {
        String readers = constants(Utils.class);
        assertThat(Engine.JRAFT_PROPERTIES.keySet())
                .as("Engine.JRAFT_PROPERTIES")
                .allMatch(readers::contains);
    }

    /** The filter of the server's log recognises warnings of every election by their texts. */
    @Test
    void theWarningsThatElectionNoiseKnowsAreThoseOfTheEngine() throws IOException {
        String warnings =
                constants(NodeImpl.class)
                        + constants(NodeImpl.class, "NodeImpl$OnPreVoteRpcDone")
                        + constants(NodeImpl.class, "NodeImpl$OnRequestVoteRpcDone")
                        + constants(NodeImpl.class, "NodeImpl$ConfigurationChangeDone")
                        + constants(NodeImpl.class, "NodeImpl$ConfigurationCtx")
                        + constants(ClosureQueueImpl.class)
                        + constants(ThreadId.class);
        assertThat(warnings)
                .as("ElectionNoise")
                .contains(ElectionNoise.ROUTINE_WARNINGS)
                .contains(ElectionNoise.UNREACHABLE)
                .contains(ElectionNoise.JOINING)
                .contains(ElectionNoise.FIRST_COMMIT_FAILED, ElectionNoise.STEPPED_DOWN);
    }

    private static String constants(Class<?> type) throws IOException {
        return constants(type, type.getSimpleName());
    }

    /** Returns the bytes of the class file, which has its strings and class names as they are. */
    private static String constants(Class<?> neighbour, String name) throws IOException {
        try (InputStream file = neighbour.getResourceAsStream(name + ".class")) {
            assertThat(file).as(name).isNotNull();
            return new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void statesHaveThePrefixThatRolesDoNot() {
        assertThat(State.values())
                .as("NodeInternals.STATE_PREFIX")
                .allMatch(state -> state.name().startsWith(NodeInternals.STATE_PREFIX));
    }

    @Test
    void theEngineTellsHeartbeatsByTheSameRule() throws ReflectiveOperationException {
        AppendEntriesRequest.Builder request =
                AppendEntriesRequest.newBuilder()
                        .setGroupId("group")
                        .setServerId("127.0.0.1:1")
                        .setPeerId("127.0.0.1:2")
                        .setTerm(1)
                        .setPrevLogTerm(1)
                        .setPrevLogIndex(1)
                        .setCommittedIndex(1);
        AppendEntriesRequest heartbeat = request.build();
        AppendEntriesRequest probe = request.setData(ByteString.EMPTY).build();
        Method rule =
                AppendEntriesRequestProcessor.class.getDeclaredMethod(
                        "isHeartbeatRequest", AppendEntriesRequest.class);
        rule.setAccessible(true);
        AppendEntriesRequestProcessor engine = new AppendEntriesRequestProcessor(Runnable::run);
        assertThat(Stream.of(heartbeat, probe).map(Heartbeats::isHeartbeat))
                .as("Heartbeats.isHeartbeat")
                .containsExactly(true, false);
        assertThat(rule.invoke(engine, heartbeat)).isEqualTo(true);
        assertThat(rule.invoke(engine, probe)).isEqualTo(false);
    }

    @Test
    void unfinishedSnapshotsAreInTheDirectoryThatIsCleared() throws IOException {
        LocalSnapshotStorage engine =
                new LocalSnapshotStorage(root.toString(), "", new RaftOptions());
        assertThat(engine.init(null)).isTrue();
        try (SnapshotWriter writer = engine.create()) {
            assertThat(Path.of(writer.getPath()))
                    .as("CheckedSnapshots.DRAFT")
                    .isEqualTo(root.resolve(CheckedSnapshots.DRAFT));
        }
    }
}
