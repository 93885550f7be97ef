package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.logging.LogThrottle;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.transport.Introductions;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tracks the cluster's members and their disk ids (the random ids of their data directories), and
 * refuses messages from all other nodes. A member that comes back with a different disk has
 * forgotten its acknowledged entries and its vote, so its requests and responses are ignored even
 * if it considers itself a member. Thread-safe.
 *
 * <p>The members come from the replicated state. A node that lags behind also learns them from
 * peers that have applied more of the log: the newest version wins.
 */
public final class MemberRegistry implements Introductions {
    /**
     * The version reported by {@link #saved}. It is below all replicated versions, which are log
     * positions.
     */
    private static final long SAVED_VERSION = 1;

    private static final Logger LOG = LoggerFactory.getLogger(MemberRegistry.class);

    /** Where the enrollment is saved. */
    interface Disk {
        /** Returns when the enrollment is on disk. */
        void save(Enrollment enrollment) throws IOException, NodeStartException;
    }

    private final String clusterName;
    private final String nodeId;
    private final BooleanSupplier mayBootstrap;
    private final Disk enrollmentStore;
    private final Runnable onRemoved;
    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1));

    /**
     * Written under this object's lock. Readers do not need the lock, which is held during disk
     * I/O.
     */
    private volatile Enrollment enrollment;

    /**
     * The last peer that connected and listed this node as a member before this node had joined.
     */
    private volatile @Nullable Introduction discoveredPeer;

    private volatile Consumer<String> predecessorListener = node -> {};
    private volatile Consumer<Introduction> meetingListener = peer -> {};

    /**
     * Creates a registry with the node's current enrollment.
     *
     * @param onRemoved called once, when the node learns that it was removed from its cluster, or
     *     that the cluster was superseded
     */
    MemberRegistry(
            String clusterName,
            String nodeId,
            BooleanSupplier mayBootstrap,
            Enrollment enrollment,
            Disk enrollmentStore,
            Runnable onRemoved) {
        this.clusterName = clusterName;
        this.nodeId = nodeId;
        this.mayBootstrap = mayBootstrap;
        this.enrollment = enrollment;
        this.enrollmentStore = enrollmentStore;
        this.onRemoved = onRemoved;
    }

    Enrollment enrollment() {
        return enrollment;
    }

    /** Returns the random id of the node's cluster, or an empty string if it is not known. */
    public String clusterId() {
        Enrollment ownEnrollment = enrollment;
        return ownEnrollment.isMember() ? ownEnrollment.cluster() : "";
    }

    /** Whether the node knows its cluster id, and so recognises nodes of other clusters. */
    public boolean knowsCluster() {
        return !enrollment.cluster().isEmpty();
    }

    /** Whether the cluster of this node was replaced by a restored one. */
    public boolean isSuperseded() {
        return enrollment.state() == State.SUPERSEDED;
    }

    /** Whether the cluster is still waiting for some members to start. */
    boolean awaitsMembers() {
        return enrollment.version() == 0 || !enrollment.knowsAllDisks();
    }

    /**
     * Sets the listener that receives the id of each node found running in a cluster that this one
     * replaced.
     */
    void setPredecessorListener(Consumer<String> listener) {
        predecessorListener = listener;
    }

    /** Sets the listener for meetings with all other nodes, but those of a successor. */
    void setMeetingListener(Consumer<Introduction> listener) {
        meetingListener = listener;
    }

    /** Saves the cluster's {@link Origin#epoch} if it has increased. May block on disk I/O. */
    synchronized void raiseEpoch(long epoch) {
        if (enrollment.isMember() && epoch > enrollment.origin().epoch()) {
            boolean _ =
                    trySaveAndAdopt(
                            enrollment.withOrigin(enrollment.origin().withEpochAtLeast(epoch)));
        }
    }

    /**
     * Stops this node if the peer's cluster has replaced this cluster. If this cluster has replaced
     * the peer's, notifies the {@link #setPredecessorListener} listener.
     */
    void checkClusterRelation(Introduction peer) {
        switch (Relation.of(new Introduction(clusterName, nodeId, false, enrollment), peer)) {
            case SUCCESSOR -> markSuperseded(peer.nodeId());
            case PREDECESSOR -> predecessorListener.accept(peer.nodeId());
            case NONE -> meetingListener.accept(peer);
        }
    }

    /** Marks this node as superseded and stops it, even if the mark cannot be saved. */
    private synchronized void markSuperseded(String successor) {
        if (enrollment.isMember()) {
            LOG.warn("Node {} belongs to a restored cluster that replaces this one", successor);
            Enrollment next =
                    enrollment.withState(
                            State.SUPERSEDED, enrollment.cluster(), enrollment.members());
            boolean _ = trySaveAndAdopt(next);
            enrollment = next;
            onRemoved.run();
        }
    }

    /** Returns the addresses of all members but this node. */
    public List<Endpoint> others() {
        return enrollment.members().stream()
                .filter(member -> !member.id().equals(nodeId))
                .map(member -> Peers.endpoint(member.raftAddress()))
                .toList();
    }

    /** Returns the id of the member at that address, or an empty string. */
    public String idAt(Endpoint address) {
        return enrollment.members().stream()
                .filter(member -> Peers.endpoint(member.raftAddress()).equals(address))
                .map(MemberRecord::id)
                .findFirst()
                .orElse("");
    }

    /**
     * Saves the enrollment before it takes effect: peers may learn of it, so it must survive a
     * crash.
     */
    synchronized void saveAndAdopt(Enrollment next) throws IOException, NodeStartException {
        enrollmentStore.save(next);
        enrollment = next;
    }

    /**
     * Saves and adopts {@code next}, unless an invitation has replaced {@code expected} in the
     * meantime.
     */
    synchronized void saveAndAdopt(Enrollment expected, Enrollment next)
            throws IOException, NodeStartException {
        if (enrollment.equals(expected) && !next.equals(expected)) {
            saveAndAdopt(next);
        }
    }

    /**
     * Returns the members saved on this node's disk. Members that are still being added appear as
     * voters, which could make a change look complete. The result is therefore given a lower
     * version than any replicated membership, so that a caller that asks several nodes prefers the
     * other responses.
     */
    public Membership saved() {
        Enrollment ownEnrollment = enrollment;
        return ownEnrollment.version() == 0
                ? Membership.UNKNOWN
                : new Membership(SAVED_VERSION, 0, ownEnrollment.members(), List.of());
    }

    /** Adopts the replicated membership if it is newer. May block on disk I/O. */
    public void update(Membership membership) {
        learnMembers(membership.version(), membership.all());
    }

    /** Adopts a peer's membership if it is newer and the peer belongs to this cluster. */
    void learnMembersOf(Introduction peer) {
        Enrollment peerEnrollment = peer.enrollment();
        if (peerEnrollment.isMember() && !belongsToAnotherCluster(peer)) {
            // Most introductions bring no news, and must not wait for a save on a stalled disk.
            if (peerEnrollment.version() > enrollment.version()) {
                learnMembers(peerEnrollment.version(), peerEnrollment.members());
            }
            if (peerEnrollment.origin().epoch() > enrollment.origin().epoch()
                    && peerEnrollment.cluster().equals(enrollment.cluster())) {
                raiseEpoch(peerEnrollment.origin().epoch());
            }
        }
    }

    /** Returns the invitation to the cluster that this node is bootstrapping. */
    String invitation() {
        return new Introduction(clusterName, nodeId, true, enrollment).text();
    }

    /** Returns this node's introduction. */
    @Override
    public String own() {
        return new Introduction(clusterName, nodeId, false, enrollment).text();
    }

    /** Returns the reason to refuse the node on an inbound connection, or null to accept it. */
    @Override
    public @Nullable String checkCaller(String introduction) {
        try {
            Introduction peer = Introduction.parse(introduction);
            if (peer.isInvitation()) {
                acceptInvitation(peer);
            } else if (isAwaitedBy(peer)) {
                discoveredPeer = peer;
            }
            return reasonToRefuse(peer);
        } catch (IllegalArgumentException unreadable) {
            return logRefusal("its introduction is invalid: " + unreadable.getMessage());
        }
    }

    /** Returns the reason to refuse the node on an outbound connection, or null to accept it. */
    @Override
    public @Nullable String checkPeer(String introduction) {
        try {
            Introduction peer = Introduction.parse(introduction);
            String refusal = reasonToRefuse(peer);
            if (refusal == null && enrollment.version() == 0) {
                learnDisk(peer);
            }
            return refusal;
        } catch (IllegalArgumentException unreadable) {
            return logRefusal("its introduction is invalid: " + unreadable.getMessage());
        }
    }

    /** Whether the peer lists this node as a member, although this node has not joined yet. */
    private boolean isAwaitedBy(Introduction peer) {
        Enrollment ownEnrollment = enrollment;
        return !ownEnrollment.isMember()
                && peer.enrollment().isMember()
                && peer.group().equals(clusterName)
                && Relation.isListed(
                        new Introduction(clusterName, nodeId, false, ownEnrollment),
                        peer.enrollment());
    }

    /**
     * Returns the last peer that connected and listed this node as a member before this node had
     * joined. That peer may be missing from this node's configuration.
     */
    Optional<Introduction> discoveredPeer() {
        return Optional.ofNullable(discoveredPeer);
    }

    /**
     * Accepts a valid invitation to bootstrap a cluster, and saves it before this node responds. An
     * invitation that cannot be saved has no effect.
     */
    private synchronized void acceptInvitation(Introduction inviter) {
        Enrollment draft = inviter.enrollment();
        if (!mayBootstrap.getAsBoolean()
                || !enrollment.hasSeenNoCluster()
                || !inviter.group().equals(clusterName)
                || !Bootstrap.isInviter(inviter.nodeId(), enrollment)
                || !draft.hasSameAddresses(enrollment)
                || !draft.hasMember(nodeId, enrollment.disk())) {
            return;
        }
        Enrollment invited = enrollment.withState(State.INVITED, draft.cluster(), draft.members());
        if (!invited.equals(enrollment)) {
            try {
                saveAndAdopt(invited);
            } catch (IOException | NodeStartException | UncheckedIOException failure) {
                LOG.error("The invitation of {} cannot be saved", inviter.nodeId(), failure);
            }
        }
    }

    private @Nullable String reasonToRefuse(Introduction peer) {
        checkClusterRelation(peer);
        if (!enrollment.isMember()) {
            return "node %s is not a member yet".formatted(nodeId);
        }
        Enrollment peerEnrollment = peer.enrollment();
        if (belongsToAnotherCluster(peer)) {
            return logRefusal(
                    "node %s belongs to another cluster: correct \"members\" there or here"
                            .formatted(peer.nodeId()));
        }
        learnMembersOf(peer);
        String problem = membershipProblem(peer.nodeId(), peerEnrollment);
        if (problem != null) {
            return logRefusal(problem);
        }
        return peerEnrollment.isMember()
                ? null
                : "node %s is not a member yet".formatted(peer.nodeId());
    }

    /** Returns why the node does not belong to the cluster, or null if it does. */
    private @Nullable String membershipProblem(String id, Enrollment peerEnrollment) {
        Enrollment ownEnrollment = enrollment;
        MemberRecord memberRecord = ownEnrollment.member(id).orElse(null);
        if (!ownEnrollment.isMember()) {
            return "node %s is no longer a member".formatted(nodeId);
        }
        // Until the membership is first replicated, a member or its disk id may be unknown.
        boolean isUnknown = memberRecord == null || memberRecord.disk().isEmpty();
        if (ownEnrollment.hasMember(id, peerEnrollment.disk())
                || (isUnknown && (ownEnrollment.version() == 0 || !peerEnrollment.isMember()))) {
            return null;
        }
        return memberRecord == null
                ? "node %s was removed from the cluster: stop it".formatted(id)
                : ("node %s has returned with a different disk, and has lost what it acknowledged:"
                                + " restore its data directory, or replace it (docs/operate/runbook.md, \"A"
                                + " disk is lost\")")
                        .formatted(id);
    }

    private boolean belongsToAnotherCluster(Introduction peer) {
        Enrollment peerEnrollment = peer.enrollment();
        return !peer.group().equals(clusterName)
                || (knowsCluster()
                        && !peerEnrollment.cluster().isEmpty()
                        && peerEnrollment.isMember()
                        && !peerEnrollment.cluster().equals(enrollment.cluster()));
    }

    private synchronized void learnMembers(long version, List<MemberRecord> members) {
        if (!enrollment.isMember() || version <= enrollment.version()) {
            return;
        }
        Enrollment next = enrollment.withMembers(version, members);
        boolean isRemoved = !next.hasMember(nodeId, enrollment.disk());
        if (trySaveAndAdopt(
                        isRemoved
                                ? next.withState(State.REMOVED, enrollment.cluster(), members)
                                : next)
                && isRemoved) {
            onRemoved.run();
        }
    }

    /**
     * Records a peer's disk id. Members of a cluster that predates disk ids learn them from each
     * other's responses.
     */
    private synchronized void learnDisk(Introduction peer) {
        if (enrollment.version() > 0 || !enrollment.isMember()) {
            return;
        }
        Enrollment peerEnrollment = peer.enrollment();
        String clusterId =
                enrollment.cluster().isEmpty() ? peerEnrollment.cluster() : enrollment.cluster();
        List<MemberRecord> members =
                enrollment.membersWithDisk(peer.nodeId(), peerEnrollment.disk());
        Enrollment updated = enrollment.withState(State.MEMBER, clusterId, members);
        if (!updated.equals(enrollment)) {
            boolean _ = trySaveAndAdopt(updated);
        }
    }

    private boolean trySaveAndAdopt(Enrollment next) {
        try {
            saveAndAdopt(next);
            return true;
        } catch (IOException | NodeStartException | UncheckedIOException failure) {
            LOG.warn(
                    "The members cannot be saved, and will be fetched again: {}",
                    failure.getMessage());
            return false;
        }
    }

    private String logRefusal(String refusal) {
        if (enrollment.isMember() && warnings.tryAcquire()) {
            LOG.warn("Messages of a node are ignored: {}", refusal);
        }
        return refusal;
    }
}
