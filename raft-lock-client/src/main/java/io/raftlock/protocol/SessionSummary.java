package io.raftlock.protocol;

/**
 * A session in a listing.
 *
 * @param user the user who opened it; "anyone" if the client presented no credentials
 * @param silentMillis the time since the leader last heard from the session, or {@link #NOT_HEARD}
 * @param holds the number of its granted acquires
 * @param waits the number of its queued acquires
 * @param isEnding whether an operator is ending it
 */
public record SessionSummary(
        SessionId id,
        ClientMetadata client,
        String user,
        long ttlMillis,
        long silentMillis,
        int holds,
        int waits,
        boolean isEnding) {
    /** The value of {@code silentMillis} if the session has not connected to this leader yet. */
    public static final long NOT_HEARD = -1;

    /** Describes a session that is not ending. */
    public SessionSummary(
            SessionId id,
            ClientMetadata client,
            String user,
            long ttlMillis,
            long silentMillis,
            int holds,
            int waits) {
        this(id, client, user, ttlMillis, silentMillis, holds, waits, false);
    }

    SessionSummary ending() {
        return new SessionSummary(id, client, user, ttlMillis, silentMillis, holds, waits, true);
    }
}
