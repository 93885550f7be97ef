package io.raftlock.client;

import java.util.List;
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

    /**
     * The token is greater than the holder's, so the cluster has not issued it for this lock. Also
     * the verdict on the newest holders of a lock that has more than {@link RaftLockClient#details}
     * lists.
     */
    UNKNOWN;

    static TokenStatus of(FencingToken token, Optional<LockInfo> held) {
        if (held.isEmpty() || token.compareTo(held.get().token()) < 0) {
            return STALE;
        }
        return token.compareTo(held.get().lastToken()) <= 0 ? CURRENT : UNKNOWN;
    }

    static TokenStatus among(FencingToken token, LockDetails lock) {
        List<FencingToken> held =
                lock.holders().stream().flatMap(holder -> holder.token().stream()).toList();
        if (held.contains(token)) {
            return CURRENT;
        }
        // Of several holders, the newest may have released first.
        boolean isShared = lock.permits() > 1 || lock.holderCount() > 1;
        boolean hasEnded =
                held.isEmpty()
                        || (isShared && held.size() == lock.holderCount())
                        || held.stream().anyMatch(each -> token.compareTo(each) < 0);
        return hasEnded ? STALE : UNKNOWN;
    }
}
