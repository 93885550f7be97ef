package io.raftlock.client;

import java.util.Optional;

/**
 * The cluster's verdict on a fencing token. Only the holder of a current one may change what the
 * lock protects.
 */
public enum TokenStatus {
    /**
     * The lock is held by the grant with this token, or has stayed with its client since ({@link
     * AcquireOptions#cacheFor}).
     */
    CURRENT,

    /** The lock has been granted to somebody else since, or nobody holds it. */
    STALE,

    /** The cluster has not issued this token for this lock: it is greater than the holder's. */
    UNKNOWN;

    static TokenStatus of(FencingToken token, Optional<LockInfo> held) {
        if (held.isEmpty() || token.compareTo(held.get().token()) < 0) {
            return STALE;
        }
        return token.compareTo(held.get().lastToken()) <= 0 ? CURRENT : UNKNOWN;
    }
}
