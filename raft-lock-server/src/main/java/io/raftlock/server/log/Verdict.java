package io.raftlock.server.log;

import io.raftlock.server.lock.Outcome;

/** The result of a proposal: done, refused without effect, or unknown. */
public sealed interface Verdict {

    /** Committed and applied. The outcome may be a refusal by the state machine. */
    record Done(Outcome outcome) implements Verdict {}

    /** Not appended: this node is not the leader, or not in the requested term. */
    record NotLeader() implements Verdict {}

    /** Not appended: too many commands are in flight. */
    record Busy() implements Verdict {}

    /** Appended, but this node cannot tell whether it has been or will be committed. */
    record Unknown(String why) implements Verdict {}

    /** Whether the command is certain never to take effect. */
    default boolean isWithoutEffect() {
        return switch (this) {
            case NotLeader _, Busy _ -> true;
            case Done _, Unknown _ -> false;
        };
    }
}
