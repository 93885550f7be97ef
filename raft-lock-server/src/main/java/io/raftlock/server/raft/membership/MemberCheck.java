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
     * @param inLog the member addresses in the log, which are authoritative
     * @param known this node's address when it became a member, or empty
     * @throws NodeStartException if this node is not in the log, as its peers would ignore it
     */
    static void check(GroupSettings settings, Set<String> inLog, String known)
            throws NodeStartException {
        List<String> configured =
                settings.members().stream().map(member -> member.peer().toString()).toList();
        List<String> notConfigured =
                inLog.stream().filter(at -> !configured.contains(at)).sorted().toList();
        String own = settings.self().peer().toString();
        if (!inLog.contains(own)) {
            throw new NodeStartException(
                    ("\"members\" has node %s at %s, but the cluster's log has it at %s: restore"
                                    + " that address in the configurations of all nodes")
                            .formatted(
                                    settings.nodeId(),
                                    own,
                                    inLog.contains(known)
                                            ? known
                                            : "one of " + String.join(", ", notConfigured)));
        }
        for (Member member : settings.members()) {
            if (!inLog.contains(member.peer().toString())) {
                LOG.warn(
                        "\"members\" has {} at {}, which is not a member of this cluster: changing"
                                + " the list adds no member",
                        member.id(),
                        member.peer());
            }
        }
        for (String address : notConfigured) {
            LOG.warn(
                    "This cluster has a member at {}, which is missing in \"members\": correct the"
                            + " list, as it tells clients where the leader is",
                    address);
        }
    }
}
