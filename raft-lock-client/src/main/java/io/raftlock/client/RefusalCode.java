package io.raftlock.client;

/**
 * Why a call was refused. More codes may be added, so a {@code switch} over them needs a default.
 */
public enum RefusalCode {
    /** Too many requests are in flight; call again a little later. */
    BUSY,
    /** Waiting would close a cycle of owners that wait for each other. The message names them. */
    DEADLOCK,
    /** The lock's queue is full. */
    QUEUE_FULL,
    /**
     * The name is in use as another kind of lock, as a semaphore with a different number of
     * permits, or as a latch with a different count.
     */
    WRONG_KIND,
    /** A reader asked for the write lock while another reader is already waiting to upgrade. */
    UPGRADE_NOT_ALLOWED,
    /** The lock name is empty, too long, or contains characters that are not allowed. */
    INVALID_NAME,
    /** The cluster does not accept this time to live for a session. */
    INVALID_TTL,
    /** This client is not allowed to make the call. */
    DENIED,
    /** The cluster has reached its limit of sessions. */
    TOO_MANY_SESSIONS,
    /**
     * A cluster limit, or a quota for this client or a lock prefix, has been reached. The message
     * says which.
     */
    LIMIT_REACHED,
    /** The owner already holds the lock or is waiting for it. */
    ALREADY_HELD,
    /** The acquire was cancelled, or the awaited latch was deleted or has expired. */
    CANCELLED,
    /** The node does not understand this client: one of them is too old. */
    INCOMPATIBLE
}
