package io.raftlock.client;

/**
 * The cluster's verdict on a fencing token. Only the holder of a current token may change what the
 * lock protects.
 */
public enum TokenStatus {
    /**
     * The lock is held by the grant with this token, or its client has kept it cached ever since
     * that grant ({@link AcquireOptions#cacheFor}).
     */
    CURRENT,

    /** The lock has been granted to someone else since, or nobody holds it. */
    STALE,

    /**
     * The token is greater than the holder's, so the cluster has not issued it for this lock. A
     * valid token also gets this result if the lock has so many holders that {@link
     * RaftLockClient#details} omits the newest, including the one with this token. If the leader
     * fails during a hand-over, the tokens of both holders get it until the earlier one has
     * reconnected or lost its session.
     */
    UNKNOWN
}
