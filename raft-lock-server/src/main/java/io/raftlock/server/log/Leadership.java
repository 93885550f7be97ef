package io.raftlock.server.log;

/**
 * This node's view of the leadership.
 *
 * @param role LEADER, FOLLOWER, CANDIDATE, TRANSFERRING, ERROR, {@link #DATA_LOST}, …
 * @param term the current term, or 0 before the first
 * @param leading whether this node is the leader and has applied all entries of earlier terms
 * @param leaderId the leader's member id, or empty if unknown
 */
public record Leadership(String role, long term, boolean leading, String leaderId) {
    /** The role of a node that no longer takes part, because its files were deleted. */
    public static final String DATA_LOST = "DATA-LOST";

    /** Whether this node, whose id is {@code ownId}, is the leader or knows of another leader. */
    public boolean isServing(String ownId) {
        return leading || !(leaderId.isEmpty() || leaderId.equals(ownId));
    }
}
