package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.lock.MemberRecord;

/**
 * Converts members to the engine's peer ids, which consist of an address and an {@linkplain
 * MemberRecord#incarnation incarnation}. The incarnation distinguishes members that have used the
 * same address.
 */
final class Peers {
    private Peers() {}

    static PeerId of(MemberRecord member) {
        Endpoint address = endpoint(member.raftAddress());
        return new PeerId(address.getIp(), address.getPort(), member.incarnation());
    }

    static Endpoint endpoint(String address) {
        int colon = address.lastIndexOf(':');
        return new Endpoint(
                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }
}
