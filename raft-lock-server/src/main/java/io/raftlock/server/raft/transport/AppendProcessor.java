package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;

import io.raftlock.server.raft.engine.Heartbeats;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Passes append requests to the engine without the entries that this node's snapshot covers.
 *
 * <p>A follower that was rebuilt from a snapshot has no log entries older than that snapshot, but
 * the leader may still use the follower's old {@code nextIndex}. The consistency check then fails
 * because the previous entry is missing. The leader searches backward for a match one entry at a
 * time, and starts over after one request's worth of entries. If the snapshot covers more entries
 * than one request holds, the search never ends.
 *
 * <p>Skipping the covered entries is safe because everything in a snapshot is committed, so every
 * leader has the same entries, and both logs agree at the snapshot's last entry.
 *
 * @param snapshot returns the last entry of the most recently loaded snapshot, or index 0 if there
 *     is none
 * @param isLogIntact returns false if the request shows that this node has lost entries
 */
record AppendProcessor(
        RpcProcessor<Message> engine,
        Supplier<LogId> snapshot,
        Predicate<AppendEntriesRequest> isLogIntact)
        implements RpcProcessor<Message> {

    @Override
    public void handleRequest(RpcContext context, Message message) {
        AppendEntriesRequest request = (AppendEntriesRequest) message;
        if (isLogIntact.test(request)) {
            engine.handleRequest(context, withoutCoveredEntries(snapshot.get(), request));
        } else {
            context.sendResponse(
                    InboundConnection.error(RaftError.EHOSTDOWN, "this node has lost entries"));
        }
    }

    static AppendEntriesRequest withoutCoveredEntries(
            LogId snapshot, AppendEntriesRequest request) {
        long coveredEntries = snapshot.getIndex() - request.getPrevLogIndex();
        if (coveredEntries <= 0 || isHeartbeatAtIndexZero(request)) {
            return request;
        }
        List<EntryMeta> entries = request.getEntriesList();
        int droppedEntries = (int) Math.min(coveredEntries, entries.size());
        long droppedBytes =
                entries.subList(0, droppedEntries).stream().mapToLong(EntryMeta::getDataLen).sum();
        AppendEntriesRequest.Builder trimmedRequest =
                request.toBuilder()
                        .setPrevLogIndex(snapshot.getIndex())
                        .setPrevLogTerm(snapshot.getTerm())
                        .clearEntries()
                        .addAllEntries(entries.subList(droppedEntries, entries.size()));
        if (request.hasData()) {
            trimmedRequest.setData(request.getData().substring((int) droppedBytes));
        }
        return trimmedRequest.build();
    }

    /**
     * Whether this is a heartbeat with index 0, which the leader sends during a snapshot transfer
     * and every log accepts. It must pass unchanged: this node's log may no longer reach back to
     * the snapshot that it loaded, and a refusal during a transfer can end the leader's heartbeats
     * to this node for the rest of the term.
     */
    private static boolean isHeartbeatAtIndexZero(AppendEntriesRequest request) {
        return request.getPrevLogIndex() == 0 && Heartbeats.isHeartbeat(request);
    }

    @Override
    public String interest() {
        return engine.interest();
    }

    @Override
    public Executor executor() {
        return engine.executor();
    }
}
