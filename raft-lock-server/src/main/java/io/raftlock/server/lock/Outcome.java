package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.SessionId;

/** The result of one command. */
public sealed interface Outcome {

    record SessionOpened(SessionId session, long ttlMillis) implements Outcome {
        @Override
        public Kind kind() {
            return Kind.SESSION_OPENED;
        }
    }

    record SessionClosed() implements Outcome {
        @Override
        public Kind kind() {
            return Kind.SESSION_CLOSED;
        }
    }

    /** The lock was granted. The deadline is on the cluster clock, or 0 for none. */
    record Granted(long token, long deadlineMillis) implements Outcome {
        @Override
        public Kind kind() {
            return Kind.GRANTED;
        }
    }

    /** The acquire was queued. Queue positions start at 1. */
    record Queued(int position) implements Outcome {
        @Override
        public Kind kind() {
            return Kind.QUEUED;
        }
    }

    record Cancelled() implements Outcome {
        @Override
        public Kind kind() {
            return Kind.CANCELLED;
        }
    }

    record Released() implements Outcome {
        @Override
        public Kind kind() {
            return Kind.RELEASED;
        }
    }

    /**
     * The command had no effect.
     *
     * @param detail a human-readable explanation, or empty if the code suffices
     */
    record Refused(ErrorCode code, String detail) implements Outcome {
        public Refused(ErrorCode code) {
            this(code, "");
        }

        @Override
        public Kind kind() {
            return Kind.REFUSED;
        }
    }

    /** The remaining count of a latch. */
    record Counted(int remaining) implements Outcome {
        @Override
        public Kind kind() {
            return Kind.COUNTED;
        }
    }

    /** The command took effect and has no result. */
    record Done() implements Outcome {
        @Override
        public Kind kind() {
            return Kind.DONE;
        }
    }

    /**
     * A command proposed by the leader itself had no effect, because it was stale: the state
     * changed between the proposal and its application.
     */
    record Overtaken() implements Outcome {
        @Override
        public Kind kind() {
            return Kind.OVERTAKEN;
        }
    }

    /** A transaction on Redis keys took effect. */
    record Transacted(KeyResult result) implements Outcome {
        @Override
        public Kind kind() {
            return Kind.TRANSACTED;
        }
    }

    Kind kind();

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
