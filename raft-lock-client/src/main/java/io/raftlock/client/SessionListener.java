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
 *         worker.stop(); // all locks of this program are lost
 *     }
 * });
 * }</pre>
 */
public interface SessionListener {

    /**
     * No leader has served the client for a sixth of the session's time to live, but at least half
     * a second and at most two. Changes of leader are mostly shorter, and are not reported. The
     * locks are still held; new acquires wait. Comes before {@link #onSuspect}, and also if the
     * first call of a client finds no leader.
     *
     * <p>A client without a session sends nothing while nobody calls it. It notices that its
     * connection has broken, but not that a node no longer answers.
     *
     * @param reason names the nodes that were tried, and what became of each
     */
    default void onDisconnected(String reason) {}

    /** A leader serves the client again. Called once after each {@link #onDisconnected}. */
    default void onConnected() {}

    /**
     * No node has confirmed the session for a third of its time to live. The locks are still held.
     *
     * @param left time until the client gives up the session unless a node confirms it
     */
    default void onSuspect(Duration left) {}

    /** The suspect session is confirmed again; no lock was lost. */
    default void onRecovered() {}

    /**
     * The session has ended and all its locks are lost. This is final: the next call opens another
     * session. Not called if the session ended by {@link RaftLockClient#close}.
     *
     * @param reason why it ended
     */
    default void onLost(LossReason reason) {}

    /**
     * A lock was lost before its release took effect, and its holder has not been told, because it
     * did not wait for the release ({@link AcquireOptions#asyncRelease}). A release that waits
     * throws {@link LockLostException} instead. If the session has ended, {@link #onLost} follows.
     *
     * @param lockName as of {@link LockGrant#lockName}
     * @param reason why it was lost
     */
    default void onLostBeforeRelease(String lockName, LossReason reason) {}
}
