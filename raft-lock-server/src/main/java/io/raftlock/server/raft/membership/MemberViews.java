package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.protocol.Response.MemberView;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.raft.transport.PeerPings;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes the members as this node sees them. Thread-safe; nothing here blocks. */
public final class MemberViews {
    /** The view of a node that is not a member of a cluster. */
    public static final ClusterView NONE = new ClusterView("", List.of());

    private final String nodeId;
    private final String clientAddress;
    private final MemberRegistry registry;
    private final PeerPings pings;

    /**
     * Creates the views of a node.
     *
     * @param clientAddress this node's configured client address
     */
    public MemberViews(
            String nodeId, String clientAddress, MemberRegistry registry, PeerPings pings) {
        this.nodeId = nodeId;
        this.clientAddress = clientAddress;
        this.registry = registry;
        this.pings = pings;
    }

    /**
     * Returns this node's view of the cluster.
     *
     * @param membership the newest membership that this node has; if it is unknown, the members
     *     saved in the data directory are used
     */
    public ClusterView of(Membership membership) {
        Enrollment enrollment = registry.enrollment();
        if (!enrollment.isMember()) {
            return NONE;
        }
        return new ClusterView(
                registry.clusterId(),
                describe(orEnrolled(membership)).stream().map(this::view).toList());
    }

    /** Returns the engine's ids of the voters, by member id. */
    public SortedMap<String, PeerId> voters(Membership membership) {
        SortedMap<String, PeerId> voters = new TreeMap<>();
        orEnrolled(membership).voters().forEach(voter -> voters.put(voter.id(), Peers.of(voter)));
        return voters;
    }

    private Membership orEnrolled(Membership membership) {
        return membership.isKnown() ? membership : Membership.of(registry.enrollment().members());
    }

    /** Returns what identifies the cluster, or empty if this node is not a member. */
    public Optional<Lineage> lineage() {
        return Optional.of(registry.enrollment()).filter(Enrollment::isMember).map(Lineage::of);
    }

    private MemberView view(Response.Member member) {
        Optional<String> advertisedClientAddress =
                member.addresses().id().equals(nodeId)
                        ? Optional.of(clientAddress)
                        : pings.replyOf(Peers.endpoint(member.addresses().raft()));
        return new MemberView(
                member, advertisedClientAddress.isPresent(), advertisedClientAddress.orElse(""));
    }

    /** Returns the voters, and then the members that are being added. */
    public static List<Response.Member> describe(Membership membership) {
        List<Response.Member> members = new ArrayList<>();
        for (MemberRecord voter : membership.voters()) {
            boolean isLeaving = membership.steps().contains(new MembershipStep.Remove(voter.id()));
            members.add(
                    new Response.Member(
                            voter.addresses(),
                            isLeaving ? MemberState.LEAVING : MemberState.VOTER));
        }
        for (MembershipStep step : membership.steps()) {
            if (step instanceof MembershipStep.Add add) {
                members.add(
                        new Response.Member(
                                add.member().addresses(),
                                add.isAwaited() ? MemberState.AWAITED : MemberState.JOINING));
            }
        }
        return members;
    }
}
