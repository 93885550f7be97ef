package io.raftlock.server.lock;

import io.raftlock.protocol.ProtocolLimits;

/**
 * A demand that a client give up a hold, because the client has cached a lock that is wanted
 * elsewhere, or because an operator is forcing a release.
 *
 * @param number the request number of the hold's acquire
 * @param graceEndMillis the cluster time at which the revocation grace period ends; 0 for an
 *     ordinary recall of a cached lock
 * @param isEnforced whether the cluster has ended the hold, which its client may not know yet
 * @param isImmediate whether the holder must stop as soon as it hears of the recall. The grace
 *     period then only outlasts the lease of a holder that does not hear of it. Since format 9
 * @param noticeIndex the log index of the forced release while its {@linkplain PendingDeadlines
 *     deadline is pending}, and 0 afterwards. Until then, {@code graceEndMillis} is only an
 *     estimate. Since format 10
 */
public record Recall(
        long number,
        long token,
        long graceEndMillis,
        boolean isEnforced,
        boolean isImmediate,
        long noticeIndex) {

    /** Creates a recall whose deadline is not pending. */
    public Recall(
            long number, long token, long graceEndMillis, boolean isEnforced, boolean isImmediate) {
        this(number, token, graceEndMillis, isEnforced, isImmediate, 0);
    }

    /** Creates a recall that is not immediate. */
    public Recall(long number, long token, long graceEndMillis, boolean isEnforced) {
        this(number, token, graceEndMillis, isEnforced, false);
    }

    /** Whether this is a forced release. */
    public boolean isForced() {
        return graceEndMillis != 0;
    }

    boolean isDeadlinePending() {
        return noticeIndex != 0;
    }

    /** Returns the cluster time at which a forced release ends an uncached hold. */
    long deadlineMillis() {
        return graceEndMillis + ProtocolLimits.FORCED_STOP_MILLIS;
    }
}
