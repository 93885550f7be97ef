package io.raftlock.client.internal.hold;

import io.raftlock.client.LossReason;

/** Who has granted a hold: a session, or this client alone. */
public interface Lender {
    /** Whether the lock is still the holder's. Any thread. */
    boolean isLeaseLive(long nowNanos);

    /** Returns for how long it is, at least. Any thread. */
    long leaseLeftNanos(long nowNanos);

    /** Returns why the lease is over. Any thread. */
    LossReason leaseEnd();

    /** Returns what the cluster has said of the loss, or an empty text. Any thread. */
    String explanation(LossReason lost);

    /** The hold's own time is over. */
    void holdEnded(Hold hold, LossReason reason);
}
