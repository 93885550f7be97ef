package io.raftlock.server.raft.membership;

import java.util.List;

/**
 * How a cluster began: by a bootstrap or by a restore. Members send this to other nodes.
 *
 * @param epoch the base from which the cluster counts its fencing tokens, or 0 if the cluster was
 *     bootstrapped. The base can rise; this is the highest value known to this node. If two
 *     clusters {@linkplain Relation compete for the same clients}, the one with the higher epoch
 *     replaces the other
 * @param graceMillis the length of the cluster's restore grace period; 0 if unknown
 * @param tokenLead how far the cluster's initial epoch exceeded the lowest epoch that a restore
 *     would choose at that time. It is positive if, for example, {@code --above} raised the epoch
 * @param predecessors see {@link Lineage}
 */
record Origin(long epoch, long graceMillis, long tokenLead, List<String> predecessors) {
    static final Origin BOOTSTRAP = new Origin(0, 0, 0, List.of());

    Origin withEpochAtLeast(long minEpoch) {
        return new Origin(Math.max(epoch, minEpoch), graceMillis, tokenLead, predecessors);
    }
}
