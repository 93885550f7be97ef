package io.raftlock.client;

import io.raftlock.protocol.SessionId;

import java.time.Duration;
import java.util.Optional;

/**
 * Who holds a lock or waits for it. A lock that stays taken though nobody holds it ({@link
 * AcquireOptions#minHold}, {@link LockGrant#detach}) has a user without a session.
 *
 * @param session as in the nodes' logs, or empty
 * @param clientName name of the client, or empty
 * @param clientHost host of the process, as reported by itself
 * @param clientPid process id
 * @param metadata of the acquire ({@link AcquireOptions#metadata}), or empty
 * @param permits held or wanted
 * @param token of the grant; empty for one that waits
 * @param heldFor since the grant, without the time in which no node led; empty for one that waits
 * @param left until the hold ends at the latest; empty if there is no limit
 * @param isCached as of {@link LockInfo#isCached}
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
        boolean isCached) {

    /** Describes a user that does not cache the lock. */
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
