package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

/** The network path between this node and one peer, with the faults that a test injects. */
record Link(Endpoint self, Endpoint peer, LinkFaults faults) {
    LinkFaults.Fate fateOfRequest(RaftMessage request) {
        return faults.fateOf(self, peer, request);
    }

    LinkFaults.Fate fateOfAnswer(RaftMessage answer) {
        return faults.fateOf(peer, self, answer);
    }

    /** Whether the injected faults let messages through in both directions. */
    boolean isOpen() {
        // JRaft answers even a successful ping with an ErrorResponse.
        return !fateOfRequest(RaftMessage.PING_REQUEST).lost()
                && !fateOfAnswer(RaftMessage.ERROR_RESPONSE).lost();
    }
}
