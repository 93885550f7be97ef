package io.raftlock.client;

/**
 * The state of a client's session, determined by the client's local clock without contacting the
 * cluster.
 */
public enum SessionState {
    /** No call has needed a session yet, or the cluster refused to open one. */
    NONE,
    /** The client is opening a session, and the cluster has not responded yet. */
    OPENING,
    /** The cluster has confirmed the session recently. */
    ACTIVE,
    /**
     * No node has confirmed the session for a third of its time to live; its locks are still held.
     */
    SUSPECT,
    /** The last session and its locks are lost. The next call opens a new one. */
    LOST,
    /** The client was closed. */
    CLOSED
}
