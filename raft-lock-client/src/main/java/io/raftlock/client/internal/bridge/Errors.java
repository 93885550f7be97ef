package io.raftlock.client.internal.bridge;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LossReason;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.link.SearchLog;
import io.raftlock.connection.FailureText;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.concurrent.CancellationException;

/** Creates the exceptions that the client throws to callers. */
public final class Errors {
    private Errors() {}

    /**
     * Formats the reason for which a lock or session was lost.
     *
     * @param explanation the cluster's explanation, or empty
     */
    public static String of(LossReason reason, String explanation) {
        return explanation.isEmpty() ? reason.toString() : reason + ": " + explanation;
    }

    public static LockLostException lockLost(String lockName, LossReason reason) {
        return lockLost(lockName, reason, "");
    }

    public static LockLostException lockLost(
            String lockName, LossReason reason, String explanation) {
        return ApiAccess.get()
                .lockLost(
                        reason,
                        "the lock \"%s\" was lost before it was released (%s); others may have held it since, so check what was done under it"
                                .formatted(lockName, of(reason, explanation)));
    }

    public static SessionExpiredException sessionExpired(LossReason reason, String explanation) {
        return ApiAccess.get()
                .sessionExpired(
                        reason,
                        "the session ended (%s) while this call waited for a lock, so nothing was acquired; call again to wait in a new session"
                                .formatted(of(reason, explanation)));
    }

    public static LockRefusedException refusal(LockName name, Response.Refused refused) {
        return ApiAccess.get()
                .refused(
                        codeOf(refused.code()),
                        "the cluster refused the lock \"%s\": %s"
                                .formatted(name, FailureText.of(refused) + advice(refused)));
    }

    /** Returns the exception for an acquire that the cluster has refused. */
    public static RuntimeException refusal(LockRequest lock, Response.Refused refused) {
        LockMode mode = lock.mode();
        ErrorCode code = refused.code();
        if (code == ErrorCode.TOO_MANY_PERMITS) {
            return new IllegalArgumentException(
                    "%s permits of the semaphore \"%s\" cannot be acquired: %s"
                            .formatted(mode.permits(), lock.name(), refused.message()));
        }
        return code == ErrorCode.CANCELLED && mode.kind() == LockMode.Kind.LATCH
                ? latchEnded(lock.name())
                : refusal(lock.name(), refused);
    }

    public static IllegalArgumentException impossiblePermits(
            LockName name, int declaredPermits, int requestedPermits) {
        return new IllegalArgumentException(
                "the semaphore \"%s\" has %s permits, so %s cannot be acquired"
                        .formatted(name, declaredPermits, requestedPermits));
    }

    public static LockRefusedException latchEnded(LockName name) {
        return ApiAccess.get()
                .refused(
                        RefusalCode.CANCELLED,
                        "the latch \"%s\" was deleted or reached the end of its lifetime before it opened"
                                .formatted(name));
    }

    private static String advice(Response.Refused refused) {
        if (refused.code() == ErrorCode.WRONG_KIND) {
            return "; use a name for one kind of lock only, a semaphore with the same number of"
                    + " permits everywhere, and a latch with the same count";
        }
        return refused.code() == ErrorCode.UPGRADE_NOT_ALLOWED
                ? " while another reader waits for that; release the read lock first"
                : "";
    }

    /**
     * Returns the exception for a thread that already holds a requested lock, alone or in another
     * set.
     */
    public static LockRefusedException overlap(
            LockName name, LockKey heldLock, LockKey requestedLock) {
        return ApiAccess.get()
                .refused(
                        RefusalCode.ALREADY_HELD,
                        "this thread already holds the lock \"%s\"%s; unlock that before locking %s"
                                .formatted(
                                        name,
                                        heldLock.isSet() ? " in the set \"" + heldLock + "\"" : "",
                                        requestedLock.isSet()
                                                ? "the set \"" + requestedLock + "\""
                                                : "it alone"));
    }

    public static IllegalStateException closed() {
        return new IllegalStateException(
                "this client is closed; build a new one to use locks again");
    }

    public static IllegalMonitorStateException released(LockName name) {
        return new IllegalMonitorStateException(
                "this grant of the lock \"%s\" has been released".formatted(name));
    }

    /**
     * Returns the exception for a call that failed inside the client. Anything that the call
     * acquired has been released.
     */
    public static IllegalStateException internalError(Throwable cause) {
        return new IllegalStateException(
                "an internal error of the client ended this call: " + cause, cause);
    }

    /** Returns the exception for a call that was sent before the client failed. */
    public static OutcomeUnknownException failedAfterSending(Throwable cause) {
        OutcomeUnknownException exception =
                ApiAccess.get()
                        .outcomeUnknown(
                                "an internal error of the client ended this call, which may have taken effect: %s; any lock that it acquired is freed when the session expires"
                                        .formatted(cause));
        exception.initCause(cause);
        return exception;
    }

    public static OutcomeUnknownException releaseFailed(LockName name, Throwable cause) {
        OutcomeUnknownException exception =
                ApiAccess.get()
                        .outcomeUnknown(
                                "an internal error of the client ended the release of the lock \"%s\": %s; the lock will be freed at the latest when the session ends"
                                        .formatted(name, cause));
        exception.initCause(cause);
        return exception;
    }

    /**
     * Returns the exception for a refused session or ping, either of which may meet the cause
     * first.
     */
    public static LockRefusedException clientRefused(Response.Refused refused) {
        return ApiAccess.get()
                .refused(
                        codeOf(refused.code()),
                        "the cluster refused this client: " + FailureText.of(refused));
    }

    public static OutcomeUnknownException releaseUnconfirmed(LockName name) {
        return ApiAccess.get()
                .outcomeUnknown(
                        "the client was closed before the cluster confirmed the release of the lock \"%s\"; it will be freed at the latest when the session expires"
                                .formatted(name));
    }

    public static OutcomeUnknownException commandUnconfirmed(LockName name) {
        return ApiAccess.get()
                .outcomeUnknown(
                        "the cluster has not confirmed the change of \"%s\", which may have taken effect or may do so later"
                                .formatted(name));
    }

    public static ClusterUnavailableException unavailable(
            Duration elapsedTime, String nodeFailures) {
        return ApiAccess.get().unavailable(SearchLog.noAnswer(elapsedTime, nodeFailures));
    }

    public static LockRefusedException tooManyCalls(int limit) {
        return ApiAccess.get()
                .refused(
                        RefusalCode.BUSY,
                        "%s calls of this client are waiting for locks, which is the limit; call again later"
                                .formatted(limit));
    }

    private static RefusalCode codeOf(ErrorCode code) {
        return switch (code) {
            case BUSY, TOO_MANY_REQUESTS -> RefusalCode.BUSY;
            case MALFORMED, UNSUPPORTED_VERSION -> RefusalCode.INCOMPATIBLE;
            case DENIED -> RefusalCode.DENIED;
            case INVALID_NAME -> RefusalCode.INVALID_NAME;
            case INVALID_TTL -> RefusalCode.INVALID_TTL;
            case ALREADY_HELD -> RefusalCode.ALREADY_HELD;
            case QUEUE_FULL -> RefusalCode.QUEUE_FULL;
            case TOO_MANY_SESSIONS -> RefusalCode.TOO_MANY_SESSIONS;
            case LIMIT_REACHED -> RefusalCode.LIMIT_REACHED;
            case WRONG_KIND -> RefusalCode.WRONG_KIND;
            case DEADLOCK -> RefusalCode.DEADLOCK;
            case UPGRADE_NOT_ALLOWED -> RefusalCode.UPGRADE_NOT_ALLOWED;
            // The client normally handles these codes internally. If one does reach this point,
            // the acquire has ended without obtaining the lock.
            case SESSION_EXPIRED,
                    NOT_AVAILABLE,
                    NOT_HOLDER,
                    TOO_MANY_PERMITS,
                    CANCELLED,
                    ALREADY_COMPLETED,
                    CHANGE_REFUSED ->
                    RefusalCode.CANCELLED;
        };
    }

    /**
     * Restores the interrupt flag, and returns an unchecked exception for methods that cannot throw
     * {@link InterruptedException}.
     */
    public static CancellationException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        CancellationException exception =
                new CancellationException("interrupted while waiting for a lock; nothing is held");
        exception.initCause(cause);
        return exception;
    }
}
