package io.raftlock.client;

import java.time.Duration;

/**
 * Receives the events of a client's session. Its methods run on the client's callback executor, one
 * at a time and in order. They may block, throw exceptions, and call the client: this delays no
 * other listener.
 *
 * <pre>{@code
 * client.addSessionListener(new SessionListener() {
 *     public void onLost(LossReason reason) {
 *         worker.stop(); // all locks of this application are lost
 *     }
 * });
 * }</pre>
 */
public interface SessionListener {

    /**
     * Called when the client has had no leader for a sixth of the session's time to live. That
     * delay is at least half a second and at most two seconds. Most leader changes are shorter, and
     * are not reported. The locks are still held; new acquires wait. This event precedes {@link
     * #onSuspect}, and also occurs if a client's first call finds no leader.
     *
     * <p>A client without a session sends nothing while it is idle. It notices that its connection
     * has broken, but not that a node no longer responds.
     *
     * @param reason names the nodes that were tried, and the result of each attempt
     */
    default void onDisconnected(String reason) {}

    /**
     * Called when the client is connected to a leader again, once after each {@link
     * #onDisconnected}.
     */
    default void onConnected() {}

    /**
     * Called when the session becomes suspect: no node has confirmed it for a third of its time to
     * live. The locks are still held.
     *
     * @param remainingLease the time until the client gives up the session unless a node confirms
     *     it
     */
    default void onSuspect(Duration remainingLease) {}

    /** Called when a suspect session has been confirmed again. No lock was lost. */
    default void onRecovered() {}

    /**
     * Called when the session has ended and all its locks are lost. This is final: the next call
     * opens another session. Not called if the session ended by {@link RaftLockClient#close}.
     *
     * @param reason why it ended
     */
    default void onLost(LossReason reason) {}

    /**
     * Called when a lock was lost before its release took effect. This applies only to {@linkplain
     * AcquireOptions#asyncRelease asynchronous releases}, which return too early to report the loss
     * to the holder. A release that waits throws {@link LockLostException} instead. If the session
     * has ended, {@link #onLost} follows.
     *
     * @param lockName as returned by {@link LockGrant#lockName}
     * @param reason why it was lost
     */
    default void onLostBeforeRelease(String lockName, LossReason reason) {}
}
