package io.raftlock.cli;

/**
 * The leader, as reported by the nodes.
 *
 * @param source the id of the node that reported the leader: the leader itself, or a follower
 */
record Leader(String id, long term, String source) {
    boolean isNamedByFollower() {
        return !source.equals(id);
    }
}
