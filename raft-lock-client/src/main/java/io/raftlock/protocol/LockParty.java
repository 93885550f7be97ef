package io.raftlock.protocol;

/**
 * Who holds a lock or waits for it.
 *
 * @param token of the hold; 0 for one that waits
 * @param session of the owner; 0 if the lock is reserved, so that nobody holds it
 * @param client that opened the session
 * @param metadata of the acquire
 * @param permits held or wanted
 * @param sinceMillis when the hold began, or the leader first heard of the wait, on the cluster
 *     clock; 0 if it is unknown
 * @param untilMillis when the hold ends at the latest on the cluster clock; 0 for no limit
 * @param lastToken the highest token that the holder can have: above {@code token} if it caches the
 *     lock
 */
public record LockParty(
        long token,
        SessionId session,
        ClientMetadata client,
        String metadata,
        int permits,
        long sinceMillis,
        long untilMillis,
        long lastToken) {
    /** Makes a party that does not cache the lock. */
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

    /** Whether the lock stays with its client, which alone knows whether it is in use. */
    public boolean isCached() {
        return lastToken > token;
    }

    LockParty upTo(long last) {
        return new LockParty(
                token, session, client, metadata, permits, sinceMillis, untilMillis, last);
    }
}
