package io.raftlock.server.raft.membership;

/**
 * How a cluster began: by a bootstrap or by a restore. Members send this to other nodes.
 *
 * @param epoch the cluster's highest token base (the offset of its fencing tokens) known to this
 *     node, or 0 if the cluster was bootstrapped. Of two clusters, the one with the higher epoch
 *     replaces the other
 * @param graceMillis the length of its restore grace period; 0 if unknown
 * @param tokenLead how far its first tokens were ahead of the clock, for example after a restore
 *     with {@code --above}
 */
record Origin(long epoch, long graceMillis, long tokenLead) {
    static final Origin BOOTSTRAP = new Origin(0, 0, 0);

    Origin withEpochAtLeast(long other) {
        return new Origin(Math.max(epoch, other), graceMillis, tokenLead);
    }
}
