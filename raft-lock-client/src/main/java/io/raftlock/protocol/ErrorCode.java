package io.raftlock.protocol;

/**
 * Why a request was refused. A refused request has no effect. The codes are part of the protocol.
 */
public enum ErrorCode {
    /**
     * Too many requests are in flight. The request was not submitted to the Raft log; retry a
     * little later.
     */
    BUSY(1),
    /** A value in the request is out of bounds. */
    MALFORMED(2),
    UNSUPPORTED_VERSION(3),
    /** The session does not exist: it expired, was closed, or was never opened. */
    SESSION_EXPIRED(4),
    /**
     * The request is not permitted: the secret is not the session's, the connection is not attached
     * to the session, or the user lacks the right. The message says which.
     */
    DENIED(5),
    INVALID_NAME(6),
    INVALID_TTL(7),
    /** The lock is taken, and the request does not wait. */
    NOT_AVAILABLE(8),
    /** The owner holds the lock already, or waits for it. */
    ALREADY_HELD(9),
    /** The owner does not hold the lock with this token. */
    NOT_HOLDER(10),
    QUEUE_FULL(11),
    /** The acquire was cancelled before it arrived or while it waited. */
    CANCELLED(12),
    /**
     * The client has acknowledged the response to this request, so the cluster has discarded that
     * response.
     */
    ALREADY_COMPLETED(13),
    /** The session has too many responses that its client has not acknowledged. */
    TOO_MANY_REQUESTS(14),
    TOO_MANY_SESSIONS(15),
    /** The name is in use for another kind of lock. */
    WRONG_KIND(16),
    /** Waiting would close a cycle of owners that wait for each other. */
    DEADLOCK(17),
    /** A reader asked for the write lock while another reader was already waiting to upgrade. */
    UPGRADE_NOT_ALLOWED(18),
    /**
     * The requested change, such as to members or users, is not possible now. The message says why.
     */
    CHANGE_REFUSED(19),
    /** A cluster limit or a quota has been reached. */
    LIMIT_REACHED(20),
    /** The acquire asks for more permits than the semaphore has. */
    TOO_MANY_PERMITS(21);

    private final int code;

    ErrorCode(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
