package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class ReplicationTraceTest {
    private static final AppendEntriesRequest HEARTBEAT =
            AppendEntriesRequest.newBuilder().setCommittedIndex(9).buildPartial();
    private static final Message PROBE =
            HEARTBEAT.toBuilder().setData(ByteString.EMPTY).buildPartial();
    private static final Message SNAPSHOT =
            InstallSnapshotRequest.newBuilder()
                    .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(7).buildPartial())
                    .buildPartial();
    private static final Message ACCEPTED =
            AppendEntriesResponse.newBuilder().setSuccess(true).buildPartial();

    private final ReplicationTrace trace = new ReplicationTrace();

    /** A time at which all requests are recent, however slowly the test runs. */
    private final long startNanos = System.nanoTime();

    private void exchange(Message request, Message response) {
        trace.started(request);
        trace.answered(request, response);
    }

    @Test
    void aRefusedAppendIsReportedEvenIfHeartbeatsSucceed() {
        exchange(PROBE, InboundConnection.error(RaftError.EACCES, "not a member yet"));
        assertThat(trace.firstCommitIndex()).isEmpty();
        exchange(HEARTBEAT, ACCEPTED);

        assertThat(trace.obstacle(startNanos))
                .contains("the last append failed (not a member yet)");
        assertThat(trace.firstCommitIndex()).hasValue(9);
    }

    @Test
    void aFailedSnapshotIsReportedUntilOneIsInstalled() {
        exchange(SNAPSHOT, InboundConnection.error(RaftError.EAGAIN, "no space"));
        exchange(PROBE, ACCEPTED);
        trace.started(SNAPSHOT);
        assertThat(trace.obstacle(startNanos))
                .contains(
                        "the last snapshot transfer failed (no space); a snapshot is still being transferred or loaded");

        trace.answered(
                SNAPSHOT, InstallSnapshotResponse.newBuilder().setSuccess(true).buildPartial());
        assertThat(trace.obstacle(startNanos))
                .contains("heartbeats succeed, but no entries arrive");
        assertThat(trace.acknowledgedIndex()).isEqualTo(7);
    }

    @Test
    void oldFailuresExplainNothingOnceTheLeaderIsSilent() {
        exchange(PROBE, InboundConnection.error(RaftError.EACCES, "not a member yet"));

        assertThat(trace.obstacle(System.nanoTime() + TimeUnit.SECONDS.toNanos(5))).isEmpty();
    }
}
