package io.raftlock.chaos.ledger;

import io.raftlock.server.lock.Claim;

import org.jspecify.annotations.Nullable;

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
    /**
     * Returns the hold that the caller may have had early, although the log has never granted it,
     * or null.
     */
    @Nullable LoggedHold asEarlyHold() {
        boolean endsHold =
                how == EndReason.RELEASED
                        || how == EndReason.SESSION_CLOSED
                        || how == EndReason.SESSION_EXPIRED;
        return isMarked() && endsHold
                ? new LoggedHold(claim, call, enqueued, ended, ended, how)
                : null;
    }

    LoggedWait endedAt(long position, EndReason end) {
        return new LoggedWait(claim, call, enqueued, place, position, end);
    }

    @Override
    public String toString() {
        return "wait for %s (session %d, call %d)".formatted(lock(), session(), call);
    }
}
