package io.raftlock.client.internal.hold;

import io.raftlock.client.LossReason;

/**
 * The source of a hold: normally a session or, for a hold granted locally during an outage, the
 * client itself. A hold can be trusted only while the lease of its source is valid.
 */
public interface Lender {
    /** Whether the lease is still valid, so that the holds can be trusted. Any thread. */
    boolean isLeaseLive(long nowNanos);

    /** Returns how much longer the lease is guaranteed to last. Any thread. */
    long leaseLeftNanos(long nowNanos);

    /** Returns why the lease ended. Any thread. */
    LossReason leaseEnd();

    /** Returns the cluster's explanation of the loss, or an empty string. Any thread. */
    String explanation(LossReason reason);

    /** Called when a hold reaches its own deadline. */
    void holdEnded(Hold hold, LossReason reason);
}
