package io.raftlock.client;

import io.raftlock.protocol.ErrorCode;

/**
 * Why a call was refused. More codes may be added, so a {@code switch} over them needs a default.
 */
public enum RefusalCode {
    /** Too many requests are in flight; call again a little later. */
    BUSY,
    /** Waiting would close a cycle of owners that wait for each other. The message names them. */
    DEADLOCK,
    /** The queue of the lock has reached its limit. */
    QUEUE_FULL,
    /**
     * The name is in use as another kind of lock, or as a semaphore with another number of permits.
     */
    WRONG_KIND,
    /** A reader asked for the write lock while another reader waits for it. */
    UPGRADE_NOT_ALLOWED,
    /** The lock name is empty, too long, or contains characters that are not allowed. */
    INVALID_NAME,
    /** The cluster does not accept this time to live for a session. */
    INVALID_TTL,
    /** This client is not allowed to do that. */
    DENIED,
    /** The cluster has reached its limit of sessions. */
    TOO_MANY_SESSIONS,
    /**
     * A limit of the cluster, of this client's name or of a prefix is reached. The message says
     * which.
     */
    LIMIT_REACHED,
    /** The owner holds the lock already, or waits for it. */
    ALREADY_HELD,
    /** The acquire was cancelled, or the awaited latch was deleted or has expired. */
    CANCELLED,
    /** The node does not understand this client: one of them is too old. */
    INCOMPATIBLE;

    static RefusalCode of(ErrorCode code) {
        return switch (code) {
            case BUSY, TOO_MANY_REQUESTS -> BUSY;
            case MALFORMED, UNSUPPORTED_VERSION -> INCOMPATIBLE;
            case DENIED -> DENIED;
            case INVALID_NAME -> INVALID_NAME;
            case INVALID_TTL -> INVALID_TTL;
            case ALREADY_HELD -> ALREADY_HELD;
            case QUEUE_FULL -> QUEUE_FULL;
            case TOO_MANY_SESSIONS -> TOO_MANY_SESSIONS;
            case LIMIT_REACHED -> LIMIT_REACHED;
            case WRONG_KIND -> WRONG_KIND;
            case DEADLOCK -> DEADLOCK;
            case UPGRADE_NOT_ALLOWED -> UPGRADE_NOT_ALLOWED;
            // The client handles the other codes itself. If one gets here after all, the acquire
            // has ended and owns nothing.
            case SESSION_EXPIRED,
                    NOT_AVAILABLE,
                    NOT_HOLDER,
                    TOO_MANY_PERMITS,
                    CANCELLED,
                    ALREADY_COMPLETED,
                    CHANGE_REFUSED ->
                    CANCELLED;
        };
    }
}
