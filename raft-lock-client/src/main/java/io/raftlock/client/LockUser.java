package io.raftlock.client;

import io.raftlock.protocol.SessionId;

import java.time.Duration;
import java.util.Optional;

/**
 * A holder of a lock, or a waiter for it. A lock that is reserved without a holder ({@link
 * AcquireOptions#minHold}, {@link LockGrant#detach}) is listed as held by a {@code LockUser}
 * without a session.
 *
 * @param session the session as it appears in the nodes' logs, or empty
 * @param clientName the name of the client, or empty
 * @param clientHost the host of the process, as reported by that process
 * @param clientPid the process id
 * @param metadata the metadata of the acquire ({@link AcquireOptions#metadata}), or empty
 * @param permits the number of permits held or requested
 * @param token the token of the grant; empty for a waiter
 * @param heldFor the time since the grant, excluding periods without a leader; empty for a waiter
 * @param left the maximum time left until the hold ends; empty if there is no limit
 * @param isCached whether the holder's client caches the lock; see {@link LockInfo#isCached}
 * @param isBeingReleased whether an operator is ending the hold or its session
 */
public record LockUser(
        Optional<SessionId> session,
        String clientName,
        String clientHost,
        long clientPid,
        String metadata,
        int permits,
        Optional<FencingToken> token,
        Optional<Duration> heldFor,
        Optional<Duration> left,
        boolean isCached,
        boolean isBeingReleased) {

    /** Describes a waiter, or a holder that is not being released. */
    public LockUser(
            Optional<SessionId> session,
            String clientName,
            String clientHost,
            long clientPid,
            String metadata,
            int permits,
            Optional<FencingToken> token,
            Optional<Duration> heldFor,
            Optional<Duration> left,
            boolean isCached) {
        this(
                session,
                clientName,
                clientHost,
                clientPid,
                metadata,
                permits,
                token,
                heldFor,
                left,
                isCached,
                false);
    }

    /** Describes a holder or waiter that does not cache the lock. */
    public LockUser(
            Optional<SessionId> session,
            String clientName,
            String clientHost,
            long clientPid,
            String metadata,
            int permits,
            Optional<FencingToken> token,
            Optional<Duration> heldFor,
            Optional<Duration> left) {
        this(
                session,
                clientName,
                clientHost,
                clientPid,
                metadata,
                permits,
                token,
                heldFor,
                left,
                false);
    }
}
