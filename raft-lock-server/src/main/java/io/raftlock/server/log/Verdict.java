package io.raftlock.server.log;

import io.raftlock.server.lock.Outcome;

/** The result of a proposal: done, refused without effect, or unknown. */
public sealed interface Verdict {

    /** Committed and applied. The outcome may be a refusal by the state machine. */
    record Done(Outcome outcome) implements Verdict {
        @Override
        public Kind kind() {
            return Kind.DONE;
        }
    }

    /** Not appended: this node is not the leader, or not in the requested term. */
    record NotLeader() implements Verdict {
        @Override
        public Kind kind() {
            return Kind.NOT_LEADER;
        }
    }

    /** Not appended: too many commands are in flight. */
    record Busy() implements Verdict {
        @Override
        public Kind kind() {
            return Kind.BUSY;
        }
    }

    /** Appended, but this node cannot tell whether it has been or will be committed. */
    record Unknown(String why) implements Verdict {
        @Override
        public Kind kind() {
            return Kind.UNKNOWN;
        }
    }

    Kind kind();

    /** Whether the command is certain never to take effect. */
    default boolean isWithoutEffect() {
        return switch (kind()) {
            case NOT_LEADER, BUSY -> true;
            case DONE, UNKNOWN -> false;
        };
    }

    enum Kind {
        DONE,
        NOT_LEADER,
        BUSY,
        UNKNOWN
    }
}
