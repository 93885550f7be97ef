package io.raftlock.client;

/**
 * The cluster's verdict on a fencing token. Only the holder of a current token may change what the
 * lock protects.
 */
public enum TokenStatus {
    /**
     * The lock is held by the grant with this token, or has been cached by its client since then
     * ({@link AcquireOptions#cacheFor}).
     */
    CURRENT,

    /** The lock has been granted to someone else since, or nobody holds it. */
    STALE,

    /**
     * The token is greater than the holder's, so the cluster has not issued it for this lock. This
     * is also the result for the newest holders of a lock that has more holders than {@link
     * RaftLockClient#details} lists.
     */
    UNKNOWN
}
