package io.raftlock.cli;

/**
 * The leader, as reported by the nodes.
 *
 * @param reporterId the id of the node that reported the leader: the leader itself, or a follower
 */
record Leader(String id, long term, String reporterId) {
    boolean isReportedByFollower() {
        return !reporterId.equals(id);
    }
}
