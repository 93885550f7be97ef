package io.raftlock.server.redis;

/**
 * Signals that a command may or may not have taken effect. RESP has no reply for an unknown
 * outcome, so the connection is closed.
 */
final class UnknownOutcome extends RuntimeException {
    UnknownOutcome() {
        super("the leader did not report whether a command took effect", null, false, false);
    }
}
