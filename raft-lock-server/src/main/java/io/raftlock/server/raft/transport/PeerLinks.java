package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;

import io.raftlock.server.raft.engine.Heartbeats;

/**
 * The links to one peer, each on a different event loop. The thread that learns that a majority has
 * an entry applies it, and often that is the event loop that reads the peer's responses. Applying
 * may take longer than a leader can do without responses from its followers. So heartbeats have a
 * link on which nothing is ever applied.
 *
 * @param calls carries everything except heartbeats and pings
 * @param pings never runs the engine's code, so it works while the engine is blocked
 */
record PeerLinks(PeerLink calls, PeerLink heartbeats, PeerLink pings) {
    /** Connects all, so that neither an election nor the first heartbeat waits for a connect. */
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
    }
}
