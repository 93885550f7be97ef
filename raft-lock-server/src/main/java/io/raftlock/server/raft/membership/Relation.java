package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.membership.Enrollment.State;

/**
 * How a peer's cluster relates to this node's. Two clusters compete for the same clients if they
 * have the same name, and one counts the other's node as a member, by id and address. Only then may
 * one shut down the other: a name alone, or a reused IP address, proves nothing.
 */
enum Relation {
    /** The peer is in the same cluster, an unrelated one, or none. */
    NONE,

    /** The peer's cluster has replaced this one, which must never serve again. */
    SUCCESSOR,

    /** This cluster has replaced the peer's, whose clients may still hold locks. */
    PREDECESSOR;

    static Relation of(Introduction self, Introduction peer) {
        Enrollment own = self.enrollment();
        Enrollment theirs = peer.enrollment();
        // A peer that was superseded by this very introduction already reports that state.
        boolean competes =
                own.isMember()
                        && (theirs.isMember() || theirs.state() == State.SUPERSEDED)
                        && peer.group().equals(self.group())
                        && !theirs.cluster().equals(own.cluster())
                        && (isListed(self, theirs) || isListed(peer, own));
        if (!competes) {
            return NONE;
        }
        if (theirs.origin().epoch() > own.origin().epoch()) {
            return theirs.isMember() ? SUCCESSOR : NONE;
        }
        return own.origin().epoch() > 0 ? PREDECESSOR : NONE;
    }

    /**
     * Whether {@code other} lists the node as a member, at the address that the node itself
     * reports.
     */
    static boolean isListed(Introduction node, Enrollment other) {
        return node.enrollment()
                .member(node.nodeId())
                .map(MemberRecord::raftAddress)
                .filter(address -> other.addresses().contains(node.nodeId() + " " + address))
                .isPresent();
    }
}
