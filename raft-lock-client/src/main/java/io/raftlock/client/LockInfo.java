package io.raftlock.client;

import io.raftlock.protocol.SessionId;

/**
 * Who held a lock at the moment the cluster was asked.
 *
 * @param name of the lock
 * @param token of the current grant
 * @param session that holds the lock, as in the nodes' logs
 * @param clientName name of the holder's client, or empty
 * @param clientHost host of the holder's process, as reported by itself
 * @param clientPid process id of the holder
 * @param metadata of the acquire ({@link AcquireOptions#metadata}), or empty
 * @param waiters how many wait for the lock
 * @param lastToken the greatest that the holder can have: above {@code token} if the lock is cached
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
        FencingToken lastToken) {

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
     * Returns whether the lock stays with its client ({@link AcquireOptions#cacheFor}), which alone
     * knows whether it is in use.
     */
    public boolean isCached() {
        return lastToken.compareTo(token) > 0;
    }
}
