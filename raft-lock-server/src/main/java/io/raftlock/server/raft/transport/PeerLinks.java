package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;

import io.raftlock.server.raft.engine.Heartbeats;

/**
 * The links to one peer.
 *
 * <p>An entry is applied by the thread that learns of its commit, which is often the event loop
 * that reads a follower's append responses. If that loop also read heartbeat responses, a slow
 * apply could delay them until the leader stepped down. Heartbeats therefore have their own link,
 * whose loop never applies entries.
 *
 * @param calls carries everything except heartbeats and pings
 * @param pings carries pings. Its loop never runs the engine's code, so pings work while the engine
 *     is blocked
 * @param probes carries {@link LinkProbes}, which can stall a connection. It is connected on demand
 */
record PeerLinks(PeerLink calls, PeerLink heartbeats, PeerLink pings, PeerLink probes) {
    /**
     * Connects the permanent links, so that neither an election nor the first heartbeat waits for a
     * connect.
     */
    void startConnecting() {
        calls.startConnecting();
        heartbeats.startConnecting();
        pings.startConnecting();
    }

    void call(Message request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        if (Heartbeats.isHeartbeat(request)) {
            HeartbeatCall.send(heartbeats, request, callback, timeoutMillis);
        } else {
            calls.call(request, callback, timeoutMillis);
        }
    }

    void close() {
        calls.close();
        heartbeats.close();
        pings.close();
        probes.close();
    }
}
