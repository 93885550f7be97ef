package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.transport.Introductions;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Knows which disks belong to the cluster, and refuses messages of all others. A member that
 * returns with another disk has forgotten which entries it acknowledged and for whom it voted, so
 * its requests and answers are ignored, even if it takes itself for a member. For use by any
 * thread.
 *
 * <p>The members come from the replicated state. A node that lags behind also learns them from
 * peers that have applied more: the newest version counts.
 */
public final class MemberRegistry implements Introductions {
    /** Of members that are not from the replicated state, whose versions are log positions. */
    private static final long SAVED_VERSION = 1;

    private static final Logger LOG = LoggerFactory.getLogger(MemberRegistry.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Where the enrollment is saved. */
    interface Disk {
        /** Returns when the enrollment is on disk. */
        void save(Enrollment enrollment) throws IOException, NodeStartException;
    }

    private final String group;
    private final String nodeId;
    private final boolean mayBootstrap;
    private final Disk disk;
    private final Runnable removed;
    private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_INTERVAL_NANOS);

    /** Changed with the lock held, since saving it takes time; read by any thread. */
    private volatile Enrollment now;

    /** The last member of a cluster that has called this node as one of its own, before it was. */
    private volatile @Nullable Introduction claimant;

    private volatile Consumer<String> predecessorMet = node -> {};

    /**
     * @param removed called once, when the node learns that it was removed from its cluster, or
     *     that the cluster was superseded
     */
    MemberRegistry(
            String group,
            String nodeId,
            boolean mayBootstrap,
            Enrollment now,
            Disk disk,
            Runnable removed) {
        this.group = group;
        this.nodeId = nodeId;
        this.mayBootstrap = mayBootstrap;
        this.now = now;
        this.disk = disk;
        this.removed = removed;
    }

    Enrollment now() {
        return now;
    }

    /** Returns the random id of the node's cluster, or an empty string if it is not known. */
    public String clusterId() {
        Enrollment own = now;
        return own.isMember() ? own.cluster() : "";
    }

    /** Whether the node knows the id of its cluster, and so recognises nodes of others. */
    public boolean knowsCluster() {
        return !now.cluster().isEmpty();
    }

    /** Whether the cluster of this node was replaced by a restored one. */
    public boolean isSuperseded() {
        return now.state() == State.SUPERSEDED;
    }

    /** Whether the cluster has members whose nodes have not shown up. */
    boolean awaitsMembers() {
        return now.version() == 0 || !knowsAllDisks();
    }

    /** Has the listener told the id of each node that answers for a cluster which this replaces. */
    void onPredecessor(Consumer<String> listener) {
        predecessorMet = listener;
    }

    /** Saves the base of the cluster's tokens if it has risen. May wait for the disk. */
    synchronized void raiseEpoch(long epoch) {
        if (now.isMember() && epoch > now.origin().epoch()) {
            boolean unused = save(now.with(now.origin().withEpochAtLeast(epoch)));
        }
    }

    /** Acts on a node of a cluster that has replaced this one, or that this one has replaced. */
    void meet(Introduction peer) {
        switch (Relation.of(new Introduction(group, nodeId, false, now), peer)) {
            case SUCCESSOR -> supersede(peer.nodeId());
            case PREDECESSOR -> predecessorMet.accept(peer.nodeId());
            case NONE -> {}
        }
    }

    /** The node ends even if that cannot be saved. */
    private synchronized void supersede(String successor) {
        if (now.isMember()) {
            LOG.warn("Node {} belongs to a restored cluster that replaces this one", successor);
            Enrollment next = now.as(State.SUPERSEDED, now.cluster(), now.members());
            boolean unused = save(next);
            now = next;
            removed.run();
        }
    }

    /** Returns the addresses of all members but this node. */
    public List<Endpoint> others() {
        return now.members().stream()
                .filter(member -> !member.id().equals(nodeId))
                .map(member -> Peers.endpoint(member.raftAddress()))
                .toList();
    }

    /** Returns the id of the member at that address, or an empty text. */
    public String idAt(Endpoint address) {
        return now.members().stream()
                .filter(member -> Peers.endpoint(member.raftAddress()).equals(address))
                .map(MemberRecord::id)
                .findFirst()
                .orElse("");
    }

    /**
     * Saves the enrollment before it takes effect: peers may learn of it, so it must survive a
     * crash.
     */
    synchronized void become(Enrollment next) throws IOException, NodeStartException {
        disk.save(next);
        now = next;
    }

    /**
     * Does nothing if the enrollment is no longer {@code from}, because this node was invited
     * meanwhile.
     */
    synchronized void become(Enrollment from, Enrollment next)
            throws IOException, NodeStartException {
        if (now.equals(from) && !next.equals(from)) {
            become(next);
        }
    }

    /**
     * Returns the members that this node has saved. Those that are being added count as voters, so
     * the version is below all of the replicated state: whoever asks several nodes believes the
     * others, and nobody takes a change for complete by this answer.
     */
    public Membership saved() {
        Enrollment last = now;
        return last.version() == 0
                ? Membership.UNKNOWN
                : new Membership(SAVED_VERSION, 0, last.members(), List.of());
    }

    /** Takes over the members of the replicated state. May wait for the disk. */
    public void update(Membership membership) {
        learnMembers(membership.version(), membership.all());
    }

    /** Takes over the members that a peer knows, if it belongs to this cluster and knows newer. */
    void learnMembersOf(Introduction peer) {
        Enrollment its = peer.enrollment();
        if (its.isMember() && !isOfAnotherCluster(peer)) {
            learnMembers(its.version(), its.members());
            if (its.origin().epoch() > now.origin().epoch()
                    && its.cluster().equals(now.cluster())) {
                raiseEpoch(its.origin().epoch());
            }
        }
    }

    /** Returns the invitation to the cluster that this node is bootstrapping. */
    String invitation() {
        return new Introduction(group, nodeId, true, now).text();
    }

    @Override
    public String own() {
        return new Introduction(group, nodeId, false, now).text();
    }

    @Override
    public @Nullable String checkCaller(String introduction) {
        try {
            Introduction peer = introduction.isEmpty() ? null : Introduction.parse(introduction);
            if (peer != null && peer.isInvitation()) {
                accept(peer);
            } else if (peer != null && isClaimedBy(peer)) {
                claimant = peer;
            }
            return refusal(peer);
        } catch (IllegalArgumentException unreadable) {
            return logRefusal("its introduction is invalid: " + unreadable.getMessage());
        }
    }

    @Override
    public @Nullable String checkPeer(String introduction) {
        try {
            Introduction peer = introduction.isEmpty() ? null : Introduction.parse(introduction);
            String refusal = refusal(peer);
            if (refusal == null && peer != null) {
                learnDisk(peer);
            }
            return refusal;
        } catch (IllegalArgumentException unreadable) {
            return logRefusal("its introduction is invalid: " + unreadable.getMessage());
        }
    }

    private boolean isClaimedBy(Introduction peer) {
        Enrollment own = now;
        return !own.isMember()
                && peer.enrollment().isMember()
                && peer.group().equals(group)
                && Relation.isListed(
                        new Introduction(group, nodeId, false, own), peer.enrollment());
    }

    /** Returns a member that has called this node, whose configuration may not name it. */
    Optional<Introduction> claimant() {
        return Optional.ofNullable(claimant);
    }

    /** Saves the invitation before it is answered; if that fails, the node is not invited. */
    private synchronized void accept(Introduction first) {
        Enrollment draft = first.enrollment();
        if (!mayBootstrap
                || !now.hasSeenNoCluster()
                || !first.group().equals(group)
                || !Bootstrap.isFirst(first.nodeId(), now)
                || !draft.hasSameAddresses(now)
                || !draft.has(nodeId, now.disk())) {
            return;
        }
        Enrollment invited = now.as(State.INVITED, draft.cluster(), draft.members());
        if (!invited.equals(now)) {
            try {
                become(invited);
            } catch (IOException | NodeStartException | UncheckedIOException failure) {
                LOG.error("The invitation of {} cannot be saved", first.nodeId(), failure);
            }
        }
    }

    private @Nullable String refusal(@Nullable Introduction peer) {
        if (peer != null) {
            meet(peer);
        }
        if (!now.isMember()) {
            return "node %s is not a member yet".formatted(nodeId);
        }
        if (peer == null) {
            // During an upgrade, some members do not know the ids of their disks yet.
            return knowsAllDisks()
                    ? logRefusal("it does not send the id of its disk: upgrade it")
                    : null;
        }
        Enrollment its = peer.enrollment();
        if (isOfAnotherCluster(peer)) {
            return logRefusal(
                    "node %s belongs to another cluster: correct \"members\" there or here"
                            .formatted(peer.nodeId()));
        }
        learnMembersOf(peer);
        String objection = objection(peer.nodeId(), its);
        if (objection != null) {
            return logRefusal(objection);
        }
        return its.isMember() ? null : "node %s is not a member yet".formatted(peer.nodeId());
    }

    /** Returns why the node does not belong to the cluster, or null if it does. */
    private @Nullable String objection(String id, Enrollment its) {
        Enrollment own = now;
        MemberRecord known = own.member(id).orElse(null);
        if (!own.isMember()) {
            return "node %s is no longer a member".formatted(nodeId);
        }
        // Before the members were in the replicated state, a disk or a member may be unknown.
        boolean isUnknown = known == null || known.disk().isEmpty();
        if (own.has(id, its.disk()) || (isUnknown && (own.version() == 0 || !its.isMember()))) {
            return null;
        }
        return known == null
                ? "node %s was removed from the cluster: stop it".formatted(id)
                : ("node %s has returned with a different disk, and has lost what it acknowledged:"
                                + " restore its data directory, or replace it (docs/runbook.md, \"A"
                                + " disk is lost\")")
                        .formatted(id);
    }

    private boolean isOfAnotherCluster(Introduction peer) {
        Enrollment its = peer.enrollment();
        return !peer.group().equals(group)
                || (knowsCluster()
                        && !its.cluster().isEmpty()
                        && its.isMember()
                        && !its.cluster().equals(now.cluster()));
    }

    private boolean knowsAllDisks() {
        return now.members().stream().noneMatch(member -> member.disk().isEmpty());
    }

    private synchronized void learnMembers(long version, List<MemberRecord> members) {
        if (!now.isMember() || version <= now.version()) {
            return;
        }
        Enrollment next = now.with(version, members);
        boolean isRemoved = !next.has(nodeId, now.disk());
        if (save(isRemoved ? next.as(State.REMOVED, now.cluster(), members) : next) && isRemoved) {
            removed.run();
        }
    }

    /**
     * In a cluster made by a version without disk ids, members learn them from each other's
     * answers.
     */
    private synchronized void learnDisk(Introduction peer) {
        if (now.version() > 0 || !now.isMember()) {
            return;
        }
        Enrollment its = peer.enrollment();
        String cluster = now.cluster().isEmpty() ? its.cluster() : now.cluster();
        List<MemberRecord> members =
                now.members().stream()
                        .map(
                                member ->
                                        member.id().equals(peer.nodeId()) && member.disk().isEmpty()
                                                ? member.withDisk(its.disk())
                                                : member)
                        .toList();
        Enrollment updated = now.as(State.MEMBER, cluster, members);
        if (!updated.equals(now)) {
            boolean unused = save(updated);
        }
    }

    private boolean save(Enrollment next) {
        try {
            become(next);
            return true;
        } catch (IOException | NodeStartException | UncheckedIOException failure) {
            LOG.warn(
                    "The members cannot be saved, and will be fetched again: {}",
                    failure.getMessage());
            return false;
        }
    }

    private String logRefusal(String refusal) {
        long nanos = System.nanoTime();
        long last = loggedNanos.get();
        if (now.isMember()
                && nanos - last >= LOG_INTERVAL_NANOS
                && loggedNanos.compareAndSet(last, nanos)) {
            LOG.warn("Messages of a node are ignored: {}", refusal);
        }
        return refusal;
    }
}
