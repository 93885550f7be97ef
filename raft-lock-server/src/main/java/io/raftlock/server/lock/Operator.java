package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

/**
 * Who has ended a hold or a session by force, and why.
 *
 * @param name empty if the log does not say
 */
public record Operator(String name, String reason) {

    static final Operator UNKNOWN = new Operator("", "");

    /** Returns this operator, with the other's reason if it has given none. */
    Operator orReasonOf(@Nullable Operator other) {
        return other == null || !reason.isEmpty() ? this : new Operator(name, other.reason);
    }
}
