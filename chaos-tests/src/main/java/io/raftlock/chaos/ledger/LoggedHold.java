package io.raftlock.chaos.ledger;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;

/**
 * A hold according to the log. Positions are those of {@code LogPosition}.
 *
 * @param call id of the call that acquired it, or 0 if unknown
 * @param token assigned by the replay
 * @param granted position of the command that granted it
 * @param ended position of the command that ended it, or {@link #NOT_ENDED}
 */
public record LoggedHold(
        Claim claim, long call, long token, long granted, long ended, EndReason how)
        implements LoggedClaim {
    public static final long NOT_ENDED = Long.MAX_VALUE;

    /**
     * Returns what keeps a lock taken after a hold has ended: the rest of its minimum hold, or the
     * reservation that a cancelled take-up restores. It has the token of an earlier hold.
     */
    public static LoggedHold reservation(LockName lock, long token, long position) {
        Claim nobody = new Claim(new SessionId(0), 0, new LockRequest(lock, 0, 0, ""));
        return new LoggedHold(nobody, 0, token, position, NOT_ENDED, EndReason.NONE);
    }

    /** See {@link #reservation}. A hold that is detached goes on under its own claim instead. */
    public boolean isReservation() {
        return session() == 0;
    }

    LoggedHold ofCall(long id) {
        return new LoggedHold(claim, id, token, granted, ended, how);
    }

    LoggedHold withToken(long newToken) {
        return new LoggedHold(claim, call, newToken, granted, ended, how);
    }

    LoggedHold endedAt(long position, EndReason end) {
        return new LoggedHold(claim, call, token, granted, position, end);
    }

    @Override
    public String toString() {
        return "hold of %s with token %d (session %d, call %d)"
                .formatted(lock(), token, session(), call);
    }
}
