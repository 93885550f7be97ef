package io.raftlock.server.raft.transport;

import java.util.concurrent.TimeUnit;

/**
 * Detects a failed peer connection by how long all its calls have gone unanswered. Reconnecting is
 * faster than waiting for TCP, which retransmits lost packets at growing intervals: after a network
 * outage of a minute, the old connection could take another minute to recover, while a new
 * connection works at once. The timeout doubles with each connection that fails, which limits
 * reconnections to a stalled peer. Thread-safe.
 */
final class FailureDetector {
    static final long MIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    static final long MAX_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private boolean isAwaitingAnswer;
    private long waitingSinceNanos;
    private long timeoutNanos = MIN_TIMEOUT_NANOS;

    /** Must be called when a call is sent. */
    synchronized void callSent(long nowNanos) {
        if (!isAwaitingAnswer) {
            isAwaitingAnswer = true;
            waitingSinceNanos = nowNanos;
        }
    }

    /** Must be called when any response arrives. */
    synchronized void answered() {
        isAwaitingAnswer = false;
        timeoutNanos = MIN_TIMEOUT_NANOS;
    }

    /** Returns whether to close the connection; true only once per connection. */
    synchronized boolean shouldClose(long nowNanos) {
        if (!isAwaitingAnswer || nowNanos - waitingSinceNanos < timeoutNanos) {
            return false;
        }
        isAwaitingAnswer = false;
        timeoutNanos = Math.min(2 * timeoutNanos, MAX_TIMEOUT_NANOS);
        return true;
    }
}
