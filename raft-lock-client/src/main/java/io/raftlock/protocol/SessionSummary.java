package io.raftlock.protocol;

/**
 * A session in a list.
 *
 * @param user who opened it; "anyone" without credentials
 * @param silentMillis since the leader last heard it, or {@link #NOT_HEARD}
 * @param holds how many of its acquires hold their locks
 * @param waits how many wait
 */
public record SessionSummary(
        SessionId id,
        ClientMetadata client,
        String user,
        long ttlMillis,
        long silentMillis,
        int holds,
        int waits) {
    /** The session has not connected to this leader yet. */
    public static final long NOT_HEARD = -1;
}
