package io.raftlock.client.internal.bridge;

import io.raftlock.client.LossReason;
import io.raftlock.protocol.LockRequest;

/**
 * Records a client's metrics; by default, does nothing. Methods may be called on any thread, and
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

    /** Records that a call has started waiting for a lock. */
    default void waiting() {}

    /** Records that an acquire has finished, whether or not it obtained the lock. */
    default void acquired(LockRequest lock, Outcome outcome, long nanos) {}

    /** Adjusts the number of held locks. */
    default void held(int delta) {}

    /** Adjusts the number of idle cached locks. */
    default void cached(int delta) {}

    /** Records an acquire that was served from the cache. */
    default void cacheHit(LockRequest lock) {}

    /** Records the duration of a hold that has ended. */
    default void heldFor(LockRequest lock, long nanos) {}

    /** Records that a lock was lost while it was held. */
    default void lost(LockRequest lock, LossReason reason) {}

    /** Records whether the client is connected to a leader. */
    default void connected(boolean isConnected) {}

    default void close() {}
}
