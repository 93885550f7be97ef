package io.raftlock.server.log;

/**
 * This node's view of the leadership.
 *
 * @param role LEADER, FOLLOWER, CANDIDATE, TRANSFERRING, ERROR, {@link #DATA_LOST}, …
 * @param term the current term, or 0 before the first
 * @param leading whether this node is the leader and has applied all entries of earlier terms
 * @param leaderId the leader's member id, or empty if unknown
 * @param isCutOff whether the leader is another node, which has not answered this one for 3 s
 */
public record Leadership(
        String role, long term, boolean leading, String leaderId, boolean isCutOff) {
    /** The role of a node that no longer takes part, because its files were deleted. */
    public static final String DATA_LOST = "DATA-LOST";

    public Leadership(String role, long term, boolean leading, String leaderId) {
        this(role, term, leading, leaderId, false);
    }

    /** Whether this node, whose id is {@code ownId}, is the leader or reaches another leader. */
    public boolean isServing(String ownId) {
        return leading || !(leaderId.isEmpty() || leaderId.equals(ownId) || isCutOff);
    }

    /** Returns why a node that is not serving cannot serve, as the rest of a sentence about it. */
    public String problem() {
        return isCutOff ? "cannot reach the leader " + leaderId : "knows of no leader";
    }
}
