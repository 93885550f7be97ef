package io.raftlock.server.lock;

import io.raftlock.protocol.ProtocolLimits;

/**
 * A hold is wanted back.
 *
 * @param number of its acquire
 * @param graceEndMillis on the cluster clock, if an operator frees the lock; 0 if somebody asks for
 *     a cached lock
 * @param isEnforced whether the cluster has ended the hold, which its client may not have heard
 */
public record Recall(long number, long token, long graceEndMillis, boolean isEnforced) {

    /** Whether an operator frees the lock. */
    public boolean isForced() {
        return graceEndMillis != 0;
    }

    /** Returns when the cluster ends a hold that an operator frees, unless it is cached. */
    long deadlineMillis() {
        return graceEndMillis + ProtocolLimits.FORCED_STOP_MILLIS;
    }
}
