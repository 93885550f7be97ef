package io.raftlock.client.internal.hold;

import io.raftlock.client.LossReason;

/**
 * The source that grants ("lends") a hold, and on whose lease the hold depends. This is a session
 * or, for a hold granted locally during an outage, the client itself.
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
