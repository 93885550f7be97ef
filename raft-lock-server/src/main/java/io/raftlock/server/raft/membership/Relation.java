package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.membership.Enrollment.State;

/**
 * How a peer's cluster relates to this node's. Two clusters compete for the same clients if they
 * have the same name, and either cluster lists a node of the other as its own member, with the same
 * id and address. Only then may one cluster shut down the other: a name alone, or a reused IP
 * address, proves nothing.
 */
enum Relation {
    /** The peer is in the same cluster, an unrelated one, or none. */
    NONE,

    /** The peer's cluster has replaced this one, which must never serve again. */
    SUCCESSOR,

    /** This cluster has replaced the peer's, whose clients may still hold locks. */
    PREDECESSOR;

    static Relation of(Introduction self, Introduction peer) {
        Enrollment ownEnrollment = self.enrollment();
        Enrollment peerEnrollment = peer.enrollment();
        boolean hasSameClusterName = peer.group().equals(self.group());
        boolean hasSameClusterId = peerEnrollment.cluster().equals(ownEnrollment.cluster());
        // A superseded peer counts too: it may have become superseded just now, on receiving this
        // node's introduction.
        boolean competes =
                ownEnrollment.isMember()
                        && (peerEnrollment.isMember() || peerEnrollment.state() == State.SUPERSEDED)
                        && hasSameClusterName
                        && !hasSameClusterId
                        && (isListed(self, peerEnrollment) || isListed(peer, ownEnrollment));
        if (!competes) {
            return NONE;
        }
        // The epoch is the base of a cluster's fencing tokens; the cluster with the higher one
        // wins.
        // An epoch of 0 means that the cluster was bootstrapped, and so has replaced no other.
        if (peerEnrollment.origin().epoch() > ownEnrollment.origin().epoch()) {
            return peerEnrollment.isMember() ? SUCCESSOR : NONE;
        }
        return ownEnrollment.origin().epoch() > 0 ? PREDECESSOR : NONE;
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
