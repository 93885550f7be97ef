package io.raftlock.server.simulation;

/**
 * What a simulation has to exercise. Each is counted when it has its effect, not when it is tried.
 */
enum Feature {
    // Kinds
    MUTEX,
    READ_LOCK,
    WRITE_LOCK,
    SEMAPHORE,
    SET,
    STRIPE,
    LATCH_OPENED,
    LISTENING_LEADER,
    WORKING_LEADER,

    // Options
    MAX_HOLD_REACHED,
    MIN_HOLD,
    REPLACING_MIN_HOLD,
    NAMED_OWNER,
    PROGRESS_REPORTED,
    CACHED_TAKE,
    RENEWED_TOKENS,
    HAND_OFF,
    HAND_OFF_WHILE_OTHERS_WAIT,
    LAST_HAND_OFF,
    REFUSED_IN_OUTAGE,
    FAILED_AS_UNAVAILABLE,
    LOCAL_HOLD,
    LIFETIME,
    ASYNC_RELEASE,

    // Calls
    THREAD_HOLD,
    REENTRY,
    UPGRADE,
    DOWNGRADE,
    DEADLOCK_REFUSED,
    EXTENSION,
    DETACH,
    TAKE_UP,
    RESIZE,
    DELETION,
    VALIDATION,
    TIMEOUT,
    CANCELLATION,
    INTERRUPT,
    CLOSE,
    GRACEFUL_CLOSE,

    // What happens to clients
    SESSION_LOST,
    FORCED_RELEASE,
    QUOTA_REACHED,
    USER_WITHDRAWN,
    SESSION_ENDED_BY_OPERATOR,
    GRANT_AFTER_RESTORE,
    CLIENT_ERROR,
    FOREIGN_NODE,

    // Early hand-over
    EARLY_GRANT,
    RELEASE_BEFORE_GRANT,

    // Relays
    RELAYED_GRANT,
    RELAYED_PUSH,

    // Gateways
    HTTP_GRANT,
    HTTP_HANG_UP,
    HTTP_REPEAT,
    REDIS_KEY,
    REDIS_HANG_UP
}
