package io.raftlock.client;

import java.time.Duration;

/** What an acquire does while the cluster is unavailable to its client. */
public enum UnavailablePolicy {
    /**
     * The acquire keeps trying to reach the cluster for as long as it would wait for a held lock.
     */
    WAIT,
    /**
     * The acquire fails with {@link ClusterUnavailableException} once the client has had no leader
     * for its request timeout ({@link RaftLockClient.Builder#requestTimeout}). From then on,
     * acquires fail at once, until the client reaches a leader again.
     */
    REFUSE,
    /**
     * Where {@link #REFUSE} would fail, the thread acquires the lock within this client only: other
     * threads that use the client are excluded, and <em>other applications are not</em>. Use this
     * for work that is better done twice than not at all. There is no fencing token. Later acquires
     * in this client wait for that thread to unlock, even after the cluster is back.
     *
     * <p>The acquire still fails if another thread of this client holds or awaits a grant of the
     * lock from the cluster, or has lost such a grant and has not been notified yet.
     *
     * <p>Applies only to {@link DistributedLock#lockWith} and {@link
     * DistributedLock#tryLock(Duration, AcquireOptions)} on a single mutex. {@link
     * RaftLockClient#takeUp} treats it as {@link #REFUSE}.
     */
    LOCAL
}
