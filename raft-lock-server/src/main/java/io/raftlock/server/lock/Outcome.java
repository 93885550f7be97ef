package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.SessionId;

/** The result of one command. */
public sealed interface Outcome {

    record SessionOpened(SessionId session, long ttlMillis) implements Outcome {}

    record SessionClosed() implements Outcome {}

    /** The lock was granted. The deadline is on the cluster clock, or 0 for none. */
    record Granted(long token, long deadlineMillis) implements Outcome {}

    /** The acquire was queued. Queue positions start at 1. */
    record Queued(int position) implements Outcome {}

    record Cancelled() implements Outcome {}

    record Released() implements Outcome {}

    /**
     * The command had no effect.
     *
     * @param detail a human-readable explanation, or empty if the code suffices
     */
    record Refused(ErrorCode code, String detail) implements Outcome {
        public Refused(ErrorCode code) {
            this(code, "");
        }
    }

    /** The remaining count of a latch. */
    record Counted(int remaining) implements Outcome {}

    /** The command took effect and has no result. */
    record Done() implements Outcome {}

    /**
     * A command proposed by the leader itself had no effect, because it was stale: the state
     * changed between the proposal and its application.
     */
    record Overtaken() implements Outcome {}

    /** A transaction on Redis keys took effect. */
    record Transacted(KeyResult result) implements Outcome {}

    default Kind kind() {
        return switch (this) {
            case SessionOpened _ -> Kind.SESSION_OPENED;
            case SessionClosed _ -> Kind.SESSION_CLOSED;
            case Granted _ -> Kind.GRANTED;
            case Queued _ -> Kind.QUEUED;
            case Cancelled _ -> Kind.CANCELLED;
            case Released _ -> Kind.RELEASED;
            case Refused _ -> Kind.REFUSED;
            case Counted _ -> Kind.COUNTED;
            case Done _ -> Kind.DONE;
            case Overtaken _ -> Kind.OVERTAKEN;
            case Transacted _ -> Kind.TRANSACTED;
        };
    }

    enum Kind {
        SESSION_OPENED,
        SESSION_CLOSED,
        GRANTED,
        QUEUED,
        CANCELLED,
        RELEASED,
        REFUSED,
        DONE,
        OVERTAKEN,
        COUNTED,
        TRANSACTED
    }
}
