package io.raftlock.chaos.ledger;

/** Why a hold, a wait or a session ended. */
public enum EndReason {
    /** It has not ended by the end of the log. */
    NONE,
    /** A wait became a hold. */
    GRANTED,
    RELEASED,
    CANCELLED,
    SESSION_EXPIRED,
    SESSION_CLOSED,
    MAX_HOLD,
    /** The cluster ended a hold that an operator had released by force. */
    FORCED,
    /** A detached hold was taken up. */
    TAKEN_UP,
    /** A wait was refused, since its semaphore no longer has as many permits. */
    OVERSIZED,
    /** A wait was refused for another reason. */
    REFUSED,
    /** An operator deleted a reservation. */
    DELETED
}
