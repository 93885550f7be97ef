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
 * Keeps a node from leading while its client address in the replicated membership differs from the
 * one in its configuration. Either address could be the right one, and nodes cannot always reach
 * client addresses to test them. The node therefore transfers leadership to a voter without such a
 * mismatch. Owned by the {@link MembershipChanger} thread.
 */
final class ClientAddressGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ClientAddressGuard.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String nodeId;
    private final Consumer<String> transferLeadership;

    private String loggedMismatch = "";
    private long lastAttemptTerm;
    private long lastAttemptNanos;
    private int attempts;

    /**
     * Creates the guard for a node.
     *
     * @param transferLeadership starts a transfer to the voter with that id
     */
    ClientAddressGuard(String nodeId, Consumer<String> transferLeadership) {
        this.nodeId = nodeId;
        this.transferLeadership = transferLeadership;
    }

    /**
     * Logs an address mismatch once, and transfers leadership while the mismatch lasts.
     *
     * @param term the term in which this node leads, or 0
     * @return whether to check again soon
     */
    boolean check(List<MemberView> members, long term, long nowNanos) {
        String mismatch =
                find(members, nodeId)
                        .filter(ClusterHealth::hasAddressMismatch)
                        .map(ClusterHealth::addressMismatch)
                        .orElse("");
        if (!mismatch.equals(loggedMismatch)) {
            loggedMismatch = mismatch;
            if (mismatch.isEmpty()) {
                LOG.info("The cluster now has the configured client address of {}", nodeId);
            } else {
                LOG.warn("This node avoids leadership: {}", mismatch);
            }
        }
        if (mismatch.isEmpty() || term == 0) {
            return false;
        }
        List<String> successors = eligibleLeaders(members, nodeId);
        if (!successors.isEmpty()
                && (term != lastAttemptTerm || nowNanos - lastAttemptNanos >= RETRY_NANOS)) {
            lastAttemptTerm = term;
            lastAttemptNanos = nowNanos;
            transferLeadership.accept(successors.get(Math.floorMod(attempts++, successors.size())));
        }
        return true;
    }

    /**
     * Returns a reason to refuse the update if no voter would be fit to lead afterwards. A voter is
     * fit to lead if it is reachable and has no address mismatch.
     */
    static Optional<String> reasonToRefuseUpdate(
            List<MemberView> members, MemberAddresses newAddresses) {
        if (new ClusterHealth(members).voters() < 2
                || !eligibleLeaders(members, newAddresses.id()).isEmpty()) {
            return Optional.empty();
        }
        return find(members, newAddresses.id())
                .map(MemberView::configuredClient)
                .filter(
                        configured ->
                                !configured.isEmpty()
                                        && !configured.equalsIgnoreCase(newAddresses.client()))
                .map(
                        configured ->
                                ("%s has the client address %s in its own \"members\", not %s, and no other voter could lead in its place:"
                                                + " restart it with the new address first")
                                        .formatted(
                                                newAddresses.id(),
                                                configured,
                                                newAddresses.client()));
    }

    /** Returns the ids of the voters that are fit to lead, except {@code excludedId}. */
    private static List<String> eligibleLeaders(List<MemberView> members, String excludedId) {
        return members.stream()
                .filter(member -> member.member().state() == MemberState.VOTER)
                .filter(member -> member.isReachable() && !ClusterHealth.hasAddressMismatch(member))
                .map(member -> member.member().addresses().id())
                .filter(id -> !id.equals(excludedId))
                .toList();
    }

    private static Optional<MemberView> find(List<MemberView> members, String id) {
        return members.stream()
                .filter(member -> member.member().addresses().id().equals(id))
                .findFirst();
    }
}
