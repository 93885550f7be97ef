package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.SessionId;

/** A side effect of a command, reported separately from the outcome that its sender gets. */
public sealed interface Notice {

    record SessionStarted(SessionId session, long ttlMillis, ClientMetadata client)
            implements Notice {}

    /** An operator is ending the session, which keeps its holds for now. */
    record SessionEnding(SessionId session) implements Notice {}

    record SessionEnded(SessionId session, EndReason reason) implements Notice {}

    /**
     * The queued acquire with this request number was granted.
     *
     * @param position the token of the log position of the grant. It is the hold's token too,
     *     unless the waiter had a ticket
     */
    record WaiterGranted(
            SessionId session, long number, long token, long deadlineMillis, long position)
            implements Notice {
        public WaiterGranted(SessionId session, long number, long token, long deadlineMillis) {
            this(session, number, token, deadlineMillis, token);
        }
    }

    /** The queued acquire with this request number was refused. */
    record WaiterRefused(SessionId session, long number, Outcome.Refused why) implements Notice {}

    /** A hold ended without a release by its owner. */
    record HoldEnded(SessionId session, long number, long token, EndReason reason)
            implements Notice {}

    /**
     * The client is asked to give up a hold. The reason is the one that an operator gave for a
     * forced release, or else empty.
     */
    record HoldRecalled(SessionId session, Recall recall, String reason) implements Notice {}

    SessionId session();

    default Kind kind() {
        return switch (this) {
            case SessionStarted _ -> Kind.SESSION_STARTED;
            case SessionEnding _ -> Kind.SESSION_ENDING;
            case SessionEnded _ -> Kind.SESSION_ENDED;
            case WaiterGranted _ -> Kind.WAITER_GRANTED;
            case WaiterRefused _ -> Kind.WAITER_REFUSED;
            case HoldEnded _ -> Kind.HOLD_ENDED;
            case HoldRecalled _ -> Kind.HOLD_RECALLED;
        };
    }

    enum Kind {
        SESSION_STARTED,
        SESSION_ENDING,
        SESSION_ENDED,
        WAITER_GRANTED,
        HOLD_ENDED,
        HOLD_RECALLED,
        WAITER_REFUSED
    }
}
