package io.raftlock.server.raft.membership;

import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;

/** Compares the configured members of a cluster with those in the log. */
final class MemberCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MemberCheck.class);

    private MemberCheck() {}

    /**
     * Logs a warning for each difference.
     *
     * @param addressesInLog the member addresses in the log, which are authoritative
     * @param originalAddress this node's address when it became a member, or empty
     * @throws NodeStartException if this node is not in the log, as its peers would ignore it
     */
    static void check(GroupSettings settings, Set<String> addressesInLog, String originalAddress)
            throws NodeStartException {
        List<String> configuredAddresses =
                settings.members().stream().map(member -> member.peer().toString()).toList();
        List<String> unlistedAddresses =
                addressesInLog.stream()
                        .filter(address -> !configuredAddresses.contains(address))
                        .sorted()
                        .toList();
        String ownAddress = settings.self().peer().toString();
        if (!addressesInLog.contains(ownAddress)) {
            throw new NodeStartException(
                    ("\"members\" has node %s at %s, but the cluster's log has it at %s: restore"
                                    + " that address in the configurations of all nodes")
                            .formatted(
                                    settings.nodeId(),
                                    ownAddress,
                                    addressesInLog.contains(originalAddress)
                                            ? originalAddress
                                            : "one of " + String.join(", ", unlistedAddresses)));
        }
        for (Member member : settings.members()) {
            if (!addressesInLog.contains(member.peer().toString())) {
                LOG.warn(
                        "\"members\" has {} at {}, which is not a member of this cluster: changing"
                                + " the list adds no member",
                        member.id(),
                        member.peer());
            }
        }
        for (String address : unlistedAddresses) {
            LOG.warn(
                    "This cluster has a member at {}, which is missing in \"members\": correct the"
                            + " list, as it tells clients where the leader is",
                    address);
        }
    }
}
