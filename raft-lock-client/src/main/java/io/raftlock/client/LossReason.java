package io.raftlock.client;

/** Why a session or a hold ended without its owner asking for it. */
public enum LossReason {
    /**
     * The lease has expired: no node confirmed the session for so long that the cluster may soon
     * grant its locks to others. The client decides this by its local clock, without contacting the
     * cluster.
     */
    LEASE_RAN_OUT,
    /**
     * The cluster reports that there is no such session: no keep-alive arrived in time, or the
     * cluster was restored. Or the client has failed internally, as after an {@link
     * OutOfMemoryError}, and leaves the session to expire. The message of the exception says which.
     */
    SESSION_EXPIRED,
    /** The cluster reports that the session was closed, though not by this client. */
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
