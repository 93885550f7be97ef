package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;

import org.junit.jupiter.api.Test;

class AppendProcessorTest {
    /** Entry N has N bytes. */
    private static AppendEntriesRequest entries(int from, int to) {
        AppendEntriesRequest.Builder request =
                AppendEntriesRequest.newBuilder()
                        .setGroupId("g")
                        .setServerId("a:1")
                        .setPeerId("b:2")
                        .setTerm(7)
                        .setPrevLogIndex(from - 1)
                        .setPrevLogTerm(3)
                        .setCommittedIndex(1);
        StringBuilder data = new StringBuilder();
        for (int index = from; index <= to; index++) {
            request.addEntries(
                    EntryMeta.newBuilder()
                            .setTerm(3)
                            .setType(EntryType.ENTRY_TYPE_DATA)
                            .setDataLen(index));
            data.append(String.valueOf(index).repeat(index));
        }
        return request.setData(ByteString.copyFromUtf8(data.toString())).build();
    }

    private static AppendEntriesRequest withoutCoveredEntries(
            int snapshot, AppendEntriesRequest request) {
        return AppendProcessor.withoutCoveredEntries(new LogId(snapshot, 5), request);
    }

    @Test
    void entriesInTheSnapshotAreDroppedAndTheRestFollow() {
        AppendEntriesRequest rest = withoutCoveredEntries(3, entries(2, 5));
        assertThat(rest.getPrevLogIndex()).isEqualTo(3);
        assertThat(rest.getPrevLogTerm()).isEqualTo(5);
        assertThat(rest.getEntriesList()).extracting(EntryMeta::getDataLen).containsExactly(4L, 5L);
        assertThat(rest.getData().toStringUtf8()).isEqualTo("444455555");
        assertThat(rest.getTerm()).isEqualTo(7);
    }

    @Test
    void aRequestThatTheSnapshotCoversBecomesAProbeAtItsEnd() {
        AppendEntriesRequest rest = withoutCoveredEntries(9, entries(2, 5));
        assertThat(rest.getPrevLogIndex()).isEqualTo(9);
        assertThat(rest.getEntriesList()).isEmpty();
        assertThat(rest.getData()).isEmpty();
    }

    @Test
    void entriesAfterTheSnapshotArePassedOnUnchanged() {
        AppendEntriesRequest request = entries(4, 5);
        assertThat(withoutCoveredEntries(3, request)).isSameAs(request);
        assertThat(withoutCoveredEntries(0, entries(1, 2))).isEqualTo(entries(1, 2));
    }

    @Test
    void aHeartbeatWithoutAPositionIsPassedOnUnchanged() {
        AppendEntriesRequest probe = entries(1, 0);
        AppendEntriesRequest heartbeat = probe.toBuilder().clearData().build();
        assertThat(withoutCoveredEntries(9, heartbeat)).isSameAs(heartbeat);
        assertThat(withoutCoveredEntries(9, probe).getPrevLogIndex()).isEqualTo(9);
    }
}
