package io.raftlock.server.simulation;

/** Something happened that must never happen. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    private Violation(String what, Throwable cause) {
        super(what, cause);
    }

    /** No exception is part of a run unless the API documents it. */
    static Violation of(Throwable failure) {
        return failure instanceof Violation same
                ? same
                : new Violation("unexpected " + failure, failure);
    }

    static void require(boolean holds, String what, Object... details) {
        if (!holds) {
            throw new Violation(what.formatted(details), null);
        }
    }
}
