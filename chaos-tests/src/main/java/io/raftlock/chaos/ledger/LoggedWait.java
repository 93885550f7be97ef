package io.raftlock.chaos.ledger;

import io.raftlock.server.lock.Claim;

/**
 * A wait in a lock's queue, according to the log.
 *
 * @param call id of the call that waits, or 0 if unknown
 * @param enqueued position of the acquire
 * @param place position in the queue that the client was told, from 1
 * @param ended position of the command that ended the wait, or {@link LoggedHold#NOT_ENDED}
 * @param how {@link EndReason#GRANTED} if the wait became a hold
 */
public record LoggedWait(
        Claim claim, long call, long enqueued, int place, long ended, EndReason how)
        implements LoggedClaim {
    LoggedWait endedAt(long position, EndReason end) {
        return new LoggedWait(claim, call, enqueued, place, position, end);
    }

    @Override
    public String toString() {
        return "wait for %s (session %d, call %d)".formatted(lock(), session(), call);
    }
}
