package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;

/** Distinguishes heartbeats from the other append requests. */
public final class Heartbeats {
    private Heartbeats() {}

    /**
     * Whether the request is a heartbeat. The engine treats a request with no entries but an empty
     * data field as a probe for the end of the follower's log, and probes must stay in order with
     * entries.
     */
    public static boolean isHeartbeat(Message request) {
        return request instanceof AppendEntriesRequest append
                && append.getEntriesCount() == 0
                && !append.hasData();
    }
}
