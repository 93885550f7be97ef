package io.raftlock.server.raft.transport;

import com.google.protobuf.Message;

import io.raftlock.server.logging.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/** Accepts requests only from the cluster's members. Thread-safe. */
final class SenderFilter {
    private static final Logger LOG = LoggerFactory.getLogger(SenderFilter.class);

    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1));
    private volatile Supplier<Set<String>> members = Set::of;

    /**
     * Sets the members. Until then, all nodes are accepted.
     *
     * @param members returns the members' peer ids, or an empty set to accept all nodes
     */
    void acceptOnly(Supplier<Set<String>> members) {
        this.members = members;
    }

    /** Returns true if the sender is a member, or if the request needs no membership. */
    boolean accepts(Message request) {
        Set<String> nodes = members.get();
        String sender = nodes.isEmpty() ? null : RaftMessage.senderOf(request);
        if (sender == null || nodes.contains(sender)) {
            return true;
        }

        if (warnings.tryAcquire()) {
            LOG.warn(
                    "Requests from {} are refused, as it is not a member: it belongs to"
                            + " another cluster with the same name, which has this node's"
                            + " address; correct its \"members\"",
                    sender);
        }
        return false;
    }
}
