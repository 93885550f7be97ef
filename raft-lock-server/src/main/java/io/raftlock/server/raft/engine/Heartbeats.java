package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;

/** Distinguishes heartbeats from the other append requests. */
public final class Heartbeats {
    private Heartbeats() {}

    /**
     * Whether the request is a heartbeat. A heartbeat has no entries and no data field. If the data
     * field is present but empty, the request is instead a probe for the end of the follower's log,
     * and must not be reordered with requests that carry entries.
     */
    public static boolean isHeartbeat(Message request) {
        return request instanceof AppendEntriesRequest append
                && append.getEntriesCount() == 0
                && !append.hasData();
    }
}
