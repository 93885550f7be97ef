package io.raftlock.client;

import java.time.Duration;

/** What an acquire does while the cluster does not serve its client. */
public enum UnavailablePolicy {
    /** It keeps looking for the cluster, as long as it may wait for the lock. */
    WAIT,
    /**
     * It fails with {@link ClusterUnavailableException} once no leader has served the client for as
     * long as its request timeout ({@link RaftLockClient.Builder#requestTimeout}). From then on,
     * acquires fail at once, until a leader serves the client again.
     */
    REFUSE,
    /**
     * From when it would fail by {@link #REFUSE}, a thread gets the lock within this client alone:
     * other threads that use the client are excluded, and <em>other programs are not</em>. For work
     * that is better done twice than not at all. There is no fencing token. Later acquires of this
     * client wait for the holder, also when the cluster is back.
     *
     * <p>The acquire fails nevertheless if another thread of this client has the lock from the
     * cluster, waits for the cluster to grant it, or had it and has not been told of the loss.
     *
     * <p>Only for {@link DistributedLock#lockWith} and {@link DistributedLock#tryLock(Duration,
     * AcquireOptions)} of single locks that have one holder.
     */
    LOCAL
}
