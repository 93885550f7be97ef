package io.raftlock.server.raft.membership;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.MemberView;
import io.raftlock.server.metrics.ClusterHealth;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/**
 * Notices when a node's client address in the replicated membership differs from the one in its
 * configuration. Either address could be the right one, and nodes cannot always reach client
 * addresses to test them, so such a node avoids leadership. Owned by the {@link MembershipChanger}
 * thread.
 */
final class ClientAddressGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ClientAddressGuard.class);

    private final String nodeId;
    private String loggedMismatch = "";

    ClientAddressGuard(String nodeId) {
        this.nodeId = nodeId;
    }

    /** Logs when this node's mismatch begins or ends. */
    void check(List<MemberView> members) {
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
    }

    /**
     * Returns a reason to refuse the update if no voter would be fit to lead afterwards. A voter is
     * fit to lead if it is reachable and has no address mismatch.
     */
    static Optional<String> reasonToRefuseUpdate(
            List<MemberView> members, MemberAddresses newAddresses) {
        if (new ClusterHealth(members).voters() < 2
                || hasOtherFitVoter(members, newAddresses.id())) {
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

    private static boolean hasOtherFitVoter(List<MemberView> members, String excludedId) {
        return members.stream()
                .filter(member -> member.member().state() == MemberState.VOTER)
                .filter(member -> member.isReachable() && !ClusterHealth.hasAddressMismatch(member))
                .anyMatch(member -> !member.member().addresses().id().equals(excludedId));
    }

    private static Optional<MemberView> find(List<MemberView> members, String id) {
        return members.stream()
                .filter(member -> member.member().addresses().id().equals(id))
                .findFirst();
    }
}
