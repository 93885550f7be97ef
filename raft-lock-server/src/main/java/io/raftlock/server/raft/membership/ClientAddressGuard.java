package io.raftlock.server.raft.membership;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.MemberView;
import io.raftlock.server.metrics.ClusterHealth;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps a node from leading while the cluster sends clients to another address than the one in the
 * node's configuration. Nobody knows which of the two is right, and nodes need not be able to reach
 * client addresses, so it leaves leadership to a voter whose address is not in doubt. Owned by the
 * thread that changes the membership.
 */
final class ClientAddressGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ClientAddressGuard.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String nodeId;
    private final Consumer<String> transferLeadership;

    private String logged = "";
    private long triedTerm;
    private long triedNanos;
    private int attempts;

    /**
     * @param transferLeadership starts a transfer to the voter with that id
     */
    ClientAddressGuard(String nodeId, Consumer<String> transferLeadership) {
        this.nodeId = nodeId;
        this.transferLeadership = transferLeadership;
    }

    /**
     * Logs a mismatch once, and transfers leadership because of it.
     *
     * @param term in which this node leads, or 0
     * @return whether to check again soon
     */
    boolean check(List<MemberView> members, long term, long nowNanos) {
        String mismatch =
                find(members, nodeId)
                        .filter(ClusterHealth::hasAddressMismatch)
                        .map(ClusterHealth::addressMismatch)
                        .orElse("");
        if (!mismatch.equals(logged)) {
            logged = mismatch;
            if (mismatch.isEmpty()) {
                LOG.info("The cluster now has the configured client address of {}", nodeId);
            } else {
                LOG.warn("This node avoids leadership: {}", mismatch);
            }
        }
        if (mismatch.isEmpty() || term == 0) {
            return false;
        }
        List<String> successors = eligible(members, nodeId);
        if (!successors.isEmpty() && (term != triedTerm || nowNanos - triedNanos >= RETRY_NANOS)) {
            triedTerm = term;
            triedNanos = nowNanos;
            transferLeadership.accept(successors.get(Math.floorMod(attempts++, successors.size())));
        }
        return true;
    }

    /** Returns why the update would leave no voter that clients are sure to find as the leader. */
    static Optional<String> objectionToUpdate(List<MemberView> members, MemberAddresses updated) {
        if (new ClusterHealth(members).voters() < 2 || !eligible(members, updated.id()).isEmpty()) {
            return Optional.empty();
        }
        return find(members, updated.id())
                .map(MemberView::configuredClient)
                .filter(
                        configured ->
                                !configured.isEmpty()
                                        && !configured.equalsIgnoreCase(updated.client()))
                .map(
                        configured ->
                                ("%s has the client address %s in its own \"members\", not %s, and no other voter could lead in its place:"
                                                + " restart it with the new address first")
                                        .formatted(updated.id(), configured, updated.client()));
    }

    /** Returns the other voters that may lead. */
    private static List<String> eligible(List<MemberView> members, String except) {
        return members.stream()
                .filter(member -> member.member().state() == MemberState.VOTER)
                .filter(member -> member.isReachable() && !ClusterHealth.hasAddressMismatch(member))
                .map(member -> member.member().addresses().id())
                .filter(id -> !id.equals(except))
                .toList();
    }

    private static Optional<MemberView> find(List<MemberView> members, String id) {
        return members.stream()
                .filter(member -> member.member().addresses().id().equals(id))
                .findFirst();
    }
}
