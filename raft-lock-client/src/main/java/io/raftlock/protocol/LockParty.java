package io.raftlock.protocol;

/**
 * A holder or waiter of a lock.
 *
 * @param token the token of the hold; 0 for a waiter
 * @param session the session of the owner; 0 for a reservation, which is a hold without a session
 * @param client the client that opened the session
 * @param metadata the metadata of the acquire
 * @param permits the permits held or wanted
 * @param sinceMillis the cluster time at which the hold began or, for a waiter, at which the leader
 *     first learned of the wait; 0 if unknown
 * @param untilMillis the hold's deadline on the cluster clock; 0 for no time limit
 * @param lastToken the highest token that the holder can have: above {@code token} if it caches the
 *     lock
 * @param isBeingReleased whether an operator is ending the hold or its session
 */
public record LockParty(
        long token,
        SessionId session,
        ClientMetadata client,
        String metadata,
        int permits,
        long sinceMillis,
        long untilMillis,
        long lastToken,
        boolean isBeingReleased) {

    /** Creates a party that is not being released. */
    public LockParty(
            long token,
            SessionId session,
            ClientMetadata client,
            String metadata,
            int permits,
            long sinceMillis,
            long untilMillis,
            long lastToken) {
        this(token, session, client, metadata, permits, sinceMillis, untilMillis, lastToken, false);
    }

    /** Creates a party that does not cache the lock. */
    public LockParty(
            long token,
            SessionId session,
            ClientMetadata client,
            String metadata,
            int permits,
            long sinceMillis,
            long untilMillis) {
        this(token, session, client, metadata, permits, sinceMillis, untilMillis, token);
    }

    /** Whether the client caches the lock. If so, only the client knows whether it is in use. */
    public boolean isCached() {
        return lastToken > token;
    }

    LockParty withLastToken(long newLastToken) {
        return new LockParty(
                token,
                session,
                client,
                metadata,
                permits,
                sinceMillis,
                untilMillis,
                newLastToken,
                isBeingReleased);
    }

    /** Returns this holder as one that is being released, with that deadline. */
    public LockParty beingReleased(long endMillis) {
        return new LockParty(
                token, session, client, metadata, permits, sinceMillis, endMillis, lastToken, true);
    }
}
