package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.membership.Enrollment.State;

/**
 * What the cluster of another node is to that of this one. Two clusters compete for the same
 * clients if they have the same name, and one counts the other's node as a member, by id and
 * address. Only then may one end the other: a name alone, or a reused IP address, proves nothing.
 */
enum Relation {
    /** The same cluster, none at all, or one that has nothing to do with this. */
    NONE,

    /** It has replaced this cluster, which must never serve again. */
    SUCCESSOR,

    /** This cluster has replaced it, and its clients may still hold locks. */
    PREDECESSOR;

    static Relation of(Introduction self, Introduction peer) {
        Enrollment own = self.enrollment();
        Enrollment its = peer.enrollment();
        // A node that this very introduction has ended answers as superseded.
        boolean competes =
                own.isMember()
                        && (its.isMember() || its.state() == State.SUPERSEDED)
                        && peer.group().equals(self.group())
                        && !its.cluster().equals(own.cluster())
                        && (isListed(self, its) || isListed(peer, own));
        if (!competes) {
            return NONE;
        }
        if (its.origin().epoch() > own.origin().epoch()) {
            return its.isMember() ? SUCCESSOR : NONE;
        }
        return own.origin().epoch() > 0 ? PREDECESSOR : NONE;
    }

    /** Whether the other has that node as a member, at the address that the node gives itself. */
    static boolean isListed(Introduction node, Enrollment other) {
        return node.enrollment()
                .member(node.nodeId())
                .map(MemberRecord::raftAddress)
                .filter(address -> other.addresses().contains(node.nodeId() + " " + address))
                .isPresent();
    }
}
