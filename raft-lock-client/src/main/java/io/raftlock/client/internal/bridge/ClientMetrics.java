package io.raftlock.client.internal.bridge;

import io.raftlock.client.LossReason;
import io.raftlock.protocol.LockRequest;

/**
 * Counts and times what a client does with locks; here, not at all. Any thread may call it, so it
 * must not block.
 */
public interface ClientMetrics {
    ClientMetrics NONE = new ClientMetrics() {};

    /** How an acquire ended for its caller. */
    enum Outcome {
        ACQUIRED,
        /** The lock was not free in time. */
        TIMEOUT,
        /** The caller was interrupted, or has cancelled the future. */
        CANCELLED,
        REFUSED,
        FAILED
    }

    /** A caller begins to wait. */
    default void waiting() {}

    /** It no longer waits. */
    default void acquired(LockRequest lock, Outcome outcome, long nanos) {}

    /** The number of locks that are held changes by that much. */
    default void held(int change) {}

    /** The number of locks that stay with the client unused changes by that much. */
    default void cached(int change) {}

    /** An acquire needed no message. */
    default void cacheHit(LockRequest lock) {}

    /** A hold has ended. */
    default void heldFor(LockRequest lock, long nanos) {}

    default void lost(LockRequest lock, LossReason reason) {}

    default void connected(boolean isConnected) {}

    default void close() {}
}
