package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * One HTTP attempt at an acquire. It sends the request, waits, and then <em>settles</em> the
 * acquire by either accepting the grant or giving up. Owned by the API's thread.
 *
 * <p>Another attempt at the same acquire may be in progress at another node. Cancelling a granted
 * acquire releases the lock, so an attempt that gives up must not cancel a grant that the other
 * attempt has already reported to the caller. To give up, an attempt cancels the acquire; to
 * accept, it sends a no-op cancel. Both commands use the {@linkplain RequestNumber#spare spare
 * request number} that is reserved for this acquire. The cluster deduplicates requests by number,
 * so it executes only the first to arrive. A keep-alive then reveals which one that was: its
 * response lists the acquire as granted, or as <em>gone</em> (ended).
 *
 * <p>If the caller disconnects or wants to keep its place in the queue, the attempt leaves the
 * acquire unsettled. The leader then cancels the acquire with the spare number, unless a retry
 * resumes polling within the reconnect grace period.
 */
final class Acquisition {
    /** A request number that matches no acquire, so that cancelling it has no effect. */
    private static final long NO_ACQUIRE = 0;

    private static final long MIN_POLL_MILLIS = 100;
    private static final long MAX_POLL_MILLIS = 1_000;

    /**
     * The reasons for ending a wait that are passed on to the caller. Any other reason is reported
     * as "not granted".
     */
    private static final List<ErrorCode> REPORTED_REFUSALS =
            List.of(ErrorCode.TOO_MANY_PERMITS, ErrorCode.DENIED, ErrorCode.DEADLOCK);

    private final Gateway gateway;
    private final Call call;
    private final SessionKey session;
    private final RequestNumber number;
    private final LockRequest lockRequest;
    private final boolean keepsPlaceInQueue;

    /** Completes when the wait is over. The result is true if a grant ended the wait. */
    private final CompletableFuture<Boolean> waitResult = new CompletableFuture<>();

    /** The cluster's reason for ending the wait, or null if it gave none. */
    private @Nullable ApiError refusal;

    Acquisition(
            Gateway gateway,
            Call call,
            SessionKey session,
            RequestNumber number,
            LockRequest lockRequest,
            boolean keepsPlaceInQueue) {
        this.gateway = gateway;
        this.call = call;
        this.session = session;
        this.number = number;
        this.lockRequest = lockRequest;
        this.keepsPlaceInQueue = keepsPlaceInQueue;
    }

    CompletableFuture<ObjectNode> run(long waitMillis) {
        gateway.watch(session, number.value(), this::onPush, waitResult);
        Future<?> timeout = gateway.schedule(() -> waitResult.complete(false), waitMillis);
        call.disconnected().thenRun(() -> waitResult.complete(false));
        return acquire(waitMillis > 0 || keepsPlaceInQueue)
                .exceptionally(this::recoverOrThrow)
                .thenCompose(this::awaitAndSettle)
                .whenComplete(
                        (grant, failure) -> {
                            timeout.cancel(false);
                            waitResult.complete(false);
                        });
    }

    private Response recoverOrThrow(Throwable failure) {
        ApiError error = ApiError.of(failure);
        if (keepsPlaceInQueue && error.is(ErrorCode.ALREADY_COMPLETED)) {
            // A long wait can outlast the stored response for its request id. Treat the acquire as
            // queued until a keep-alive reveals its state.
            return new Response.Queued(0);
        }
        throw error.is(ErrorCode.CANCELLED) ? notGrantedError() : error;
    }

    private CompletableFuture<Response> acquire(boolean mayQueue) {
        return ask(
                new Request.Acquire(
                        session.id(),
                        number.value(),
                        number.answeredUpTo(),
                        mayQueue,
                        lockRequest));
    }

    private CompletableFuture<ObjectNode> awaitAndSettle(Response firstResponse) {
        CompletableFuture<Boolean> isGranted = CompletableFuture.completedFuture(true);
        if (firstResponse instanceof Response.Queued) {
            isGranted = waitResult;
            pollLater();
        }
        return isGranted
                .thenCompose(this::settleOrLeaveForRetry)
                .exceptionallyCompose(ApiError::failAsUnknown)
                .thenApply(keptAlive -> outcome(keptAlive.orElseThrow(this::stillWaitingError)));
    }

    /**
     * Settles the acquire, or leaves it for the caller's retry. Returns the keep-alive response
     * that shows how the acquire was settled, or empty if it was left unsettled.
     */
    private CompletableFuture<Optional<Response.KeptAlive>> settleOrLeaveForRetry(
            boolean isGranted) {
        if (isGranted && !call.disconnected().isDone()) {
            return settleAndConfirm(true);
        }
        // The lock may have been granted although the leader's notification has not arrived yet.
        // The keep-alive detects such a grant, and also restarts the reconnect grace period.
        return keepAlive()
                .thenCompose(
                        keptAlive -> {
                            boolean isHeld = !keptAlive.grants().isEmpty();
                            boolean hasEnded = keptAlive.gone().contains(number.value());
                            boolean isRetryExpected =
                                    call.disconnected().isDone() || (keepsPlaceInQueue && !isHeld);
                            if (hasEnded || !isRetryExpected) {
                                return settleAndConfirm(isHeld);
                            }
                            // A caller that gets STILL_WAITING has been promised its place.
                            if (call.disconnected().isDone()) {
                                gateway.reportCallerLeft(call.caller(), session, number.value());
                            }
                            return CompletableFuture.completedFuture(Optional.empty());
                        });
    }

    private CompletableFuture<Optional<Response.KeptAlive>> settleAndConfirm(boolean isGranted) {
        return settle(isGranted).thenCompose(settled -> keepAlive()).thenApply(Optional::of);
    }

    /** Handles a push, which is a notification that the leader sends without being asked. */
    private void onPush(Response push) {
        if (push instanceof Response.Granted granted
                && granted.grant().number() == number.value()) {
            waitResult.complete(true);
        } else if (push instanceof Response.WaitRefused refused
                && refused.number() == number.value()) {
            onRefused(ApiError.of(refused.why()));
        } else if (push instanceof Response.SessionEnded) {
            waitResult.complete(false);
        }
    }

    /** Resends the acquire to learn why it ended, since a retry returns its final outcome. */
    private void askWhyAcquireEnded() {
        acquire(true)
                .whenComplete(
                        (answer, failure) -> {
                            if (failure == null) {
                                waitResult.complete(false);
                            } else {
                                onRefused(ApiError.of(failure));
                            }
                        });
    }

    private void onRefused(ApiError error) {
        if (REPORTED_REFUSALS.stream().anyMatch(error::is)) {
            refusal = error;
        }
        waitResult.complete(false);
    }

    /**
     * Schedules a poll. Polling keeps the session alive, and detects a result whose push was lost
     * when a connection to the leader closed.
     */
    private void pollLater() {
        gateway.schedule(
                this::poll, Math.clamp(session.ttlMillis() / 4, MIN_POLL_MILLIS, MAX_POLL_MILLIS));
    }

    private void poll() {
        if (waitResult.isDone()) {
            return;
        }
        keepAlive()
                .whenComplete(
                        (keptAlive, failure) -> {
                            if (failure != null) {
                                waitResult.completeExceptionally(failure);
                            } else if (!keptAlive.grants().isEmpty()) {
                                waitResult.complete(true);
                            } else if (keptAlive.gone().contains(number.value())) {
                                askWhyAcquireEnded();
                            } else {
                                pollLater();
                            }
                        });
    }

    /** Accepts the grant with a no-op cancel, or cancels the acquire if it was not granted. */
    private CompletableFuture<Response> settle(boolean isGranted) {
        return ask(new Request.CancelAcquire(
                        session.id(),
                        number.spare(),
                        number.answeredUpTo(),
                        isGranted ? NO_ACQUIRE : number.value()))
                .exceptionally(ApiError::doneIfTooOld);
    }

    private ObjectNode outcome(Response.KeptAlive keptAlive) {
        if (keptAlive.gone().contains(number.value())) {
            throw refusal == null ? notGrantedError() : refusal;
        }
        return keptAlive.grants().stream()
                .findFirst()
                .flatMap(
                        grant ->
                                new HoldKey(number.value(), grant.token(), lockRequest.name())
                                        .jsonIfHeld(keptAlive))
                .orElseThrow(
                        () ->
                                new ApiError(
                                        ApiError.Code.OUTCOME_UNKNOWN,
                                        "the acquire is still waiting, but its session has advanced by %s request ids: end it with /v1/cancel"
                                                .formatted(RequestNumber.WINDOW)));
    }

    private ApiError stillWaitingError() {
        return new ApiError(
                ApiError.Code.STILL_WAITING,
                "\"%s\" is not granted yet: repeat this request within 5 s to keep its place in the queue"
                        .formatted(lockRequest.name()));
    }

    private ApiError notGrantedError() {
        return new ApiError(
                ErrorCode.NOT_AVAILABLE,
                "\"%s\" was not granted in time, or this acquire has ended: try again with a new requestId"
                        .formatted(lockRequest.name()));
    }

    private CompletableFuture<Response> ask(Request request) {
        return gateway.ask(call.caller(), session, request);
    }

    private CompletableFuture<Response.KeptAlive> keepAlive() {
        return gateway.keepAlive(call.caller(), session, List.of(number.value()));
    }
}
