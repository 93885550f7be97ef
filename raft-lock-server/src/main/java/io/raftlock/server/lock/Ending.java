package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;

/**
 * The mark of a session that an operator is ending; see {@link SessionEndings}.
 *
 * @param userName the session's user, who may no longer exist
 * @param operator who has set the earliest end
 * @param noticeIndex the log index of the mark while the lease's {@linkplain PendingDeadlines
 *     deadline is pending}, and 0 afterwards
 * @param deadlineMillis the cluster time at which the session ends, or 0 if none is set yet
 */
public record Ending(String userName, Operator operator, long noticeIndex, long deadlineMillis) {

    /** The outcome of whatever an ending session may no longer do. */
    public static final Outcome.Refused REFUSAL =
            new Outcome.Refused(
                    ErrorCode.SESSION_EXPIRED,
                    "an operator has ended the session: stop the work under its locks, close it, and open a new one");

    /** Returns a copy that ends no later than the given time. */
    Ending endingBy(long latestMillis) {
        return deadlineMillis != 0 && deadlineMillis <= latestMillis
                ? this
                : new Ending(userName, operator, noticeIndex, latestMillis);
    }

    /** Like {@link #endingBy(long)}, and names the operator if that brings the end forward. */
    Ending endingBy(long latestMillis, Operator next) {
        return endingBy(latestMillis).equals(this)
                ? this
                : new Ending(userName, next.orReasonOf(operator), noticeIndex, latestMillis);
    }

    /** Returns a copy with the other operator's reason, if this one has none. */
    Ending orReasonOf(Operator other) {
        return new Ending(userName, operator.orReasonOf(other), noticeIndex, deadlineMillis);
    }

    Ending withoutPendingDeadline() {
        return new Ending(userName, operator, 0, deadlineMillis);
    }
}
