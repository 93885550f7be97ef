package io.raftlock.client;

/** Why a session or a hold ended without a request of its owner. */
public enum LossReason {
    /**
     * No node confirmed the session for so long that the cluster may soon grant its locks to
     * others. Decided by the clock of this process, without any message.
     */
    LEASE_RAN_OUT,
    /**
     * The cluster reports that there is no such session: no keep-alive arrived in time, or the
     * cluster was restored. The message of the exception says which.
     */
    SESSION_EXPIRED,
    /** The cluster reports that the session was closed, though not by this client. */
    SESSION_CLOSED,
    /** The time of {@link AcquireOptions#maxHold} is over. */
    MAX_HOLD_REACHED,
    /** The cluster reports that the hold had already ended when it was to be released. */
    NO_LONGER_HELD,
    /** {@link RaftLockClient#close} was called. */
    CLIENT_CLOSED,
    /** An operator has freed the lock; see {@link LockGrant#releaseRequested}. */
    FORCED
}
