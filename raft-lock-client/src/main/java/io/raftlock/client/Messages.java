package io.raftlock.client;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Response;

import java.math.BigDecimal;
import java.time.Duration;

/** Texts of exceptions and log lines. */
final class Messages {
    private Messages() {}

    static String of(Response response) {
        return response instanceof Response.Refused refused
                ? refused.code() + " " + refused.message()
                : response.kind().toString();
    }

    /**
     * @param explanation of the cluster, or empty
     */
    static String of(LossReason reason, String explanation) {
        return explanation.isEmpty() ? reason.toString() : reason + ": " + explanation;
    }

    static LockRefusedException refusal(LockName name, Response.Refused refused) {
        return new LockRefusedException(
                RefusalCode.of(refused.code()),
                "the cluster refused the lock \"%s\": %s"
                        .formatted(name, of(refused) + advice(refused)));
    }

    /** Returns the exception for an acquire that the cluster has refused. */
    static RuntimeException refusal(LockRequest lock, Response.Refused refused) {
        LockMode mode = lock.mode();
        ErrorCode code = refused.code();
        if (code == ErrorCode.TOO_MANY_PERMITS) {
            return new IllegalArgumentException(
                    "%d permits of the semaphore \"%s\" cannot be acquired: %s"
                            .formatted(mode.permits(), lock.name(), refused.message()));
        }
        if (code == ErrorCode.UNSUPPORTED_VERSION && mode.permits() > mode.limit()) {
            // An old cluster cannot judge the request, so the declared number decides.
            return impossiblePermits(lock.name(), mode.limit(), mode.permits());
        }
        return code == ErrorCode.CANCELLED && mode.kind() == LockMode.Kind.LATCH
                ? latchEnded(lock.name())
                : refusal(lock.name(), refused);
    }

    static IllegalArgumentException impossiblePermits(LockName name, int declared, int wanted) {
        return new IllegalArgumentException(
                "the semaphore \"%s\" has %d permits, so %d cannot be acquired"
                        .formatted(name, declared, wanted));
    }

    static LockRefusedException latchEnded(LockName name) {
        return new LockRefusedException(
                RefusalCode.CANCELLED,
                "the latch \"%s\" was deleted or reached the end of its lifetime before it opened"
                        .formatted(name));
    }

    static LockRefusedException tooOld(String action, LockName name) {
        return new LockRefusedException(
                RefusalCode.INCOMPATIBLE,
                "the cluster is too old to %s \"%s\"; upgrade all its nodes"
                        .formatted(action, name));
    }

    private static String advice(Response.Refused refused) {
        if (refused.code() == ErrorCode.WRONG_KIND) {
            return "; use a name for one kind of lock only, and a semaphore with the same number of"
                    + " permits everywhere";
        }
        return refused.code() == ErrorCode.UPGRADE_NOT_ALLOWED
                ? " while another reader waits for that; release the read lock first"
                : "";
    }

    /** For a thread that wants a lock that it holds alone or in another set. */
    static LockRefusedException overlap(LockName name, LockKey held, LockKey wanted) {
        return new LockRefusedException(
                RefusalCode.ALREADY_HELD,
                "this thread already holds the lock \"%s\"%s; unlock that before locking %s"
                        .formatted(
                                name,
                                held.isSet() ? " in the set \"" + held + "\"" : "",
                                wanted.isSet() ? "the set \"" + wanted + "\"" : "it alone"));
    }

    static IllegalStateException closed() {
        return new IllegalStateException(
                "this client is closed; build a new one to use locks again");
    }

    static IllegalMonitorStateException released(LockName name) {
        return new IllegalMonitorStateException(
                "this grant of the lock \"%s\" has been released".formatted(name));
    }

    /** For a call that failed inside the client; whatever it acquired has been given back. */
    static IllegalStateException internalError(Throwable cause) {
        return new IllegalStateException(
                "an internal error of the client ended this call: " + cause, cause);
    }

    static OutcomeUnknownException releaseFailed(LockName name, Throwable cause) {
        OutcomeUnknownException thrown =
                new OutcomeUnknownException(
                        "an internal error of the client ended the release of the lock \"%s\": %s; the lock is free at the latest when the session ends"
                                .formatted(name, cause));
        thrown.initCause(cause);
        return thrown;
    }

    static LockRefusedException sessionRefused(Response.Refused refused) {
        return new LockRefusedException(
                RefusalCode.of(refused.code()),
                "the cluster refused to open a session, which every lock needs: " + of(refused));
    }

    static OutcomeUnknownException releaseUnconfirmed(LockName name) {
        return new OutcomeUnknownException(
                "the client was closed before the cluster confirmed the release of the lock \"%s\"; it is free at the latest when the session expires"
                        .formatted(name));
    }

    static OutcomeUnknownException commandUnconfirmed(LockName name) {
        return new OutcomeUnknownException(
                "the cluster has not confirmed the change of \"%s\", which may have taken effect or still do so"
                        .formatted(name));
    }

    static ClusterUnavailableException unavailable(Duration tried, String nodes) {
        return new ClusterUnavailableException(noAnswer(tried, nodes));
    }

    static String noAnswer(Duration tried, String nodes) {
        return "the cluster has not answered within %s; tried %s; check that a majority of the nodes is up, that the endpoints are right, and that the cluster is not overloaded"
                .formatted(seconds(tried), nodes);
    }

    /** Formats a duration in seconds. */
    static String seconds(Duration time) {
        return BigDecimal.valueOf(time.getSeconds())
                        .add(BigDecimal.valueOf(time.getNano(), 9))
                        .stripTrailingZeros()
                        .toPlainString()
                + " s";
    }

    static LockRefusedException tooManyCalls(int most) {
        return new LockRefusedException(
                RefusalCode.BUSY,
                "%d calls of this client are waiting for locks, which is the limit; call again later"
                        .formatted(most));
    }
}
