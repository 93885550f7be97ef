package io.raftlock.server.raft;

import com.alipay.sofa.jraft.entity.PeerId;

/**
 * A member of the cluster, as configured.
 *
 * @param raftHost the host at which the other members reach this member
 * @param clientAddress the address at which clients reach this member, as {@code host:port}
 */
public record Member(String id, String raftHost, int raftPort, String clientAddress) {

    public String raftAddress() {
        return raftHost + ":" + raftPort;
    }

    /** Returns this member's Raft address as a JRaft peer id. */
    public PeerId peer() {
        return new PeerId(raftHost, raftPort);
    }
}
