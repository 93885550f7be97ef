package io.raftlock.client;

import io.raftlock.protocol.SessionId;

/**
 * The holder of a lock at the time of the query.
 *
 * @param name the name of the lock
 * @param token the token of the current grant
 * @param session the session that holds the lock, as it appears in the nodes' logs
 * @param clientName the name of the holder's client, or empty
 * @param clientHost the host of the holder's process, as reported by that process
 * @param clientPid the process id of the holder
 * @param metadata the metadata of the acquire ({@link AcquireOptions#metadata}), or empty
 * @param waiters the number of waiters
 * @param lastToken the greatest token that the holder can have; greater than {@code token} if the
 *     client caches the lock, because each local reuse gets a new token
 * @param isBeingReleased whether an operator is ending the hold or its session
 */
public record LockInfo(
        String name,
        FencingToken token,
        SessionId session,
        String clientName,
        String clientHost,
        long clientPid,
        String metadata,
        int waiters,
        FencingToken lastToken,
        boolean isBeingReleased) {

    /** Describes a lock that is not being released. */
    public LockInfo(
            String name,
            FencingToken token,
            SessionId session,
            String clientName,
            String clientHost,
            long clientPid,
            String metadata,
            int waiters,
            FencingToken lastToken) {
        this(
                name,
                token,
                session,
                clientName,
                clientHost,
                clientPid,
                metadata,
                waiters,
                lastToken,
                false);
    }

    /** Describes a lock that is not cached. */
    public LockInfo(
            String name,
            FencingToken token,
            SessionId session,
            String clientName,
            String clientHost,
            long clientPid,
            String metadata,
            int waiters) {
        this(name, token, session, clientName, clientHost, clientPid, metadata, waiters, token);
    }

    /**
     * Returns whether the lock is cached by its client ({@link AcquireOptions#cacheFor}). Only that
     * client knows whether the lock is in use.
     */
    public boolean isCached() {
        return lastToken.compareTo(token) > 0;
    }
}
