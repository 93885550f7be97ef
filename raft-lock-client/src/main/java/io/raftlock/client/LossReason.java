package io.raftlock.client;

/** Why a session ended, or why a hold ended before its owner released it. */
public enum LossReason {
    /**
     * The lease has expired: no node confirmed the session for so long that the cluster may soon
     * grant its locks to others. The client decides this by its local clock, without contacting the
     * cluster.
     */
    LEASE_RAN_OUT,
    /**
     * The session has expired or was abandoned. Either the cluster no longer knows the session,
     * because no keep-alive arrived in time or the cluster was restored from a backup, or the
     * client has abandoned it after an internal failure such as an {@link OutOfMemoryError}. The
     * exception message says which.
     */
    SESSION_EXPIRED,
    /** An operator has ended the session, removed its user, or renewed that user's secret. */
    SESSION_CLOSED,
    /** The {@link AcquireOptions#maxHold} time has elapsed. */
    MAX_HOLD_REACHED,
    /** The cluster reports that the hold had already ended when the release arrived. */
    NO_LONGER_HELD,
    /** {@link RaftLockClient#close} was called. */
    CLIENT_CLOSED,
    /** An operator has released the lock by force; see {@link LockGrant#releaseRequested}. */
    FORCED
}
