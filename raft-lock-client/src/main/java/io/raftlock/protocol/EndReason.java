package io.raftlock.protocol;

/**
 * Why a session ended, or why a hold ended without being released by its owner. The codes are part
 * of the protocol.
 */
public enum EndReason {
    /** No keep-alive arrived within the session's TTL. */
    SESSION_EXPIRED(1),
    /**
     * The client or an operator closed the session, or the session's user was removed or given a
     * new secret.
     */
    SESSION_CLOSED(2),
    /** The hold reached its time limit. */
    MAX_HOLD_REACHED(3),
    /** An operator forced the release. */
    FORCED(4);

    private final int code;

    EndReason(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
