package io.raftlock.server.api;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.RequestIds;
import io.raftlock.protocol.Response;
import io.raftlock.server.wire.HttpRules;

import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The answer to a request that was refused, or whose outcome is unknown. */
final class ApiError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The errors raised by the API itself. The cluster's refusals have an {@link ErrorCode}. */
    enum Code {
        HTTPS_REQUIRED(400),
        UNAUTHENTICATED(401),
        FOREIGN_ORIGIN(403),
        UNKNOWN_HOST(403),
        NOT_FOUND(404),
        WRONG_METHOD(405),
        STILL_WAITING(409),
        TOO_LARGE(413),
        NOT_JSON(415),

        INTERNAL(500),
        NO_LEADER(503),
        OUTCOME_UNKNOWN(504);

        private final int status;

        Code(int status) {
            this.status = status;
        }
    }

    private final int status;
    private final Enum<?> code;
    private final boolean isHealthReport;

    ApiError(Code code, String message) {
        this(code.status, code, message);
    }

    ApiError(ErrorCode code, String message) {
        this(status(code), code, message);
    }

    private ApiError(int status, Enum<?> code, String message) {
        this(status, code, message, false);
    }

    private ApiError(int status, Enum<?> code, String message, boolean isHealthReport) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
        this.isHealthReport = isHealthReport;
    }

    /**
     * Returns the answer to a failed health check, which has {@code canGrant} like a passed one.
     */
    static ApiError unhealthy(String message) {
        return new ApiError(Code.NO_LEADER.status, Code.NO_LEADER, message, true);
    }

    static ApiError malformed(String message) {
        return new ApiError(ErrorCode.MALFORMED, message);
    }

    static ApiError of(HttpRules.Violation violation) {
        return new ApiError(violation.status().code(), ErrorCode.MALFORMED, violation.reason());
    }

    static ApiError of(Response.Refused refused) {
        return new ApiError(
                refused.code(),
                refused.code() == ErrorCode.ALREADY_COMPLETED
                        ? "the requestId is %s or more below the session's highest (%s near the cluster's memory limit), so its response is no longer stored: use increasing ids"
                                .formatted(RequestNumber.WINDOW, RequestIds.ALWAYS_KEPT)
                        : refused.message());
    }

    /**
     * Unwraps the failure of a future. Anything other than an {@code ApiError} is a bug, and is
     * logged.
     */
    static ApiError of(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ApiError error) {
            return error;
        }
        LoggerFactory.getLogger(ApiError.class).error("a request to the HTTP API failed", failure);
        return new ApiError(Code.INTERNAL, "the node failed to serve the request: see its log");
    }

    private static int status(ErrorCode code) {
        return switch (code) {
            case MALFORMED, INVALID_NAME, INVALID_TTL -> 400;
            case DENIED -> 403;
            case NOT_AVAILABLE,
                    ALREADY_HELD,
                    NOT_HOLDER,
                    CANCELLED,
                    ALREADY_COMPLETED,
                    WRONG_KIND,
                    DEADLOCK,
                    UPGRADE_NOT_ALLOWED,
                    TOO_MANY_PERMITS,
                    CHANGE_REFUSED ->
                    409;
            case SESSION_EXPIRED -> 410;
            case QUEUE_FULL, TOO_MANY_REQUESTS, TOO_MANY_SESSIONS, LIMIT_REACHED -> 429;
            case BUSY, UNSUPPORTED_VERSION -> 503;
        };
    }

    /**
     * Returns the error to report if an earlier step of the request may have taken effect. The
     * result is {@code OUTCOME_UNKNOWN}, except that {@code SESSION_EXPIRED} is returned unchanged.
     */
    ApiError asUnknownOutcome() {
        return is(ErrorCode.SESSION_EXPIRED) || is(Code.OUTCOME_UNKNOWN)
                ? this
                : new ApiError(
                        Code.OUTCOME_UNKNOWN,
                        "the request may have taken effect: repeat it unchanged (%s)"
                                .formatted(getMessage()));
    }

    boolean is(Enum<?> other) {
        return code == other;
    }

    boolean isHealthReport() {
        return isHealthReport;
    }

    int status() {
        return status;
    }

    String code() {
        return code.name();
    }

    /**
     * Counts a cancel as done if its request id is too old to be retried: no attempt can cancel the
     * acquire now, and an acquire that arrived late would be refused too. Rethrows other failures.
     */
    static Response doneIfTooOld(Throwable failure) {
        ApiError error = of(failure);
        if (!error.is(ErrorCode.ALREADY_COMPLETED)) {
            throw error;
        }
        return new Response.Done();
    }

    /** Fails a step that follows a possible change: see {@link #asUnknownOutcome}. */
    static <T> CompletableFuture<T> failAsUnknown(Throwable failure) {
        return CompletableFuture.failedFuture(of(failure).asUnknownOutcome());
    }
}
