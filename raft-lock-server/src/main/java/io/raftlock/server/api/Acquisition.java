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
 * One attempt at an acquire: sends it, waits, and settles the outcome. Owned by the API's thread.
 *
 * <p>A retry may be in progress at another node, and a cancel also ends a hold, so an attempt that
 * gives up must not cancel a grant that another has reported. Both outcomes therefore use the
 * request's spare number, which the cluster executes only once: giving up sends a cancel of the
 * acquire, and accepting sends a no-op cancel. A keep-alive then reveals which came first.
 *
 * <p>If the caller disconnects or wants to keep its place in the queue, the attempt settles
 * nothing. The leader then gives up in the same way, unless a retry polls the acquire in time.
 */
final class Acquisition {
    private static final long NO_ACQUIRE = 0;
    private static final long MIN_POLL_MILLIS = 100;
    private static final long MAX_POLL_MILLIS = 1_000;

    /**
     * The refusals of a wait that are reported as they are, because they say more than "not
     * granted".
     */
    private static final List<ErrorCode> WAIT_REFUSALS =
            List.of(ErrorCode.TOO_MANY_PERMITS, ErrorCode.DENIED, ErrorCode.DEADLOCK);

    private final Gateway gateway;
    private final Call call;
    private final SessionKey session;
    private final RequestNumber number;
    private final LockRequest lock;
    private final boolean keepsPlace;

    /** Completes when the wait is over: with true if the lock was granted. */
    private final CompletableFuture<Boolean> waited = new CompletableFuture<>();

    /** The cluster's reason for ending the wait, or null if it gave none. */
    private @Nullable ApiError refusal;

    Acquisition(
            Gateway gateway,
            Call call,
            SessionKey session,
            RequestNumber number,
            LockRequest lock,
            boolean keepsPlace) {
        this.gateway = gateway;
        this.call = call;
        this.session = session;
        this.number = number;
        this.lock = lock;
        this.keepsPlace = keepsPlace;
    }

    CompletableFuture<ObjectNode> run(long waitMillis) {
        gateway.watch(session, number.value(), this::pushed, waited);
        Future<?> timeout = gateway.schedule(() -> waited.complete(false), waitMillis);
        call.abandoned().thenRun(() -> waited.complete(false));
        return acquire(waitMillis > 0 || keepsPlace)
                .exceptionally(this::notAccepted)
                .thenCompose(this::conclude)
                .whenComplete(
                        (grant, failure) -> {
                            timeout.cancel(false);
                            waited.complete(false);
                        });
    }

    private Response notAccepted(Throwable failure) {
        ApiError error = ApiError.of(failure);
        if (keepsPlace && error.is(ErrorCode.ALREADY_COMPLETED)) {
            // A long wait can outlast the stored response for its id. A keep-alive reveals its
            // state.
            return new Response.Queued(0);
        }
        throw error.is(ErrorCode.CANCELLED) ? notHeld() : error;
    }

    private CompletableFuture<Response> acquire(boolean queue) {
        return ask(
                new Request.Acquire(
                        session.id(), number.value(), number.answeredUpTo(), queue, lock));
    }

    private CompletableFuture<ObjectNode> conclude(Response first) {
        CompletableFuture<Boolean> isGranted = CompletableFuture.completedFuture(true);
        if (first instanceof Response.Queued) {
            isGranted = waited;
            pollLater();
        }
        return isGranted
                .thenCompose(this::settleOrPause)
                .exceptionally(
                        failure -> {
                            throw ApiError.of(failure).afterEffect();
                        })
                .thenApply(settled -> outcome(settled.orElseThrow(this::stillWaiting)));
    }

    /**
     * Returns the keep-alive response that shows how the acquire was settled, or empty if it was
     * left unsettled.
     */
    private CompletableFuture<Optional<Response.KeptAlive>> settleOrPause(boolean isGranted) {
        if (isGranted && !call.abandoned().isDone()) {
            return settled(true);
        }
        // The keep-alive detects a grant whose push is late, and restarts the reconnect grace
        // period.
        return keepAlive()
                .thenCompose(
                        alive -> {
                            boolean isHeld = !alive.grants().isEmpty();
                            if (!gateway.leaderExpiresAcquires()
                                    || alive.gone().contains(number.value())
                                    || ((isHeld || !keepsPlace) && !call.abandoned().isDone())) {
                                return settled(isHeld);
                            }
                            gateway.callerLeft(call.caller(), session, number.value());
                            return CompletableFuture.completedFuture(Optional.empty());
                        });
    }

    private CompletableFuture<Optional<Response.KeptAlive>> settled(boolean isGranted) {
        return settle(isGranted).thenCompose(settled -> keepAlive()).thenApply(Optional::of);
    }

    private void pushed(Response push) {
        if (push instanceof Response.Granted granted
                && granted.grant().number() == number.value()) {
            waited.complete(true);
        } else if (push instanceof Response.WaitRefused refused
                && refused.number() == number.value()) {
            refused(ApiError.of(refused.why()));
        } else if (push instanceof Response.SessionEnded) {
            waited.complete(false);
        }
    }

    /** Resends the acquire to learn why it ended, since a retry returns its final outcome. */
    private void askWhyGone() {
        acquire(true)
                .whenComplete(
                        (answer, failure) -> {
                            if (failure == null) {
                                waited.complete(false);
                            } else {
                                refused(ApiError.of(failure));
                            }
                        });
    }

    private void refused(ApiError why) {
        if (WAIT_REFUSALS.stream().anyMatch(why::is)) {
            refusal = why;
        }
        waited.complete(false);
    }

    /**
     * Schedules a poll. Polls recover pushes that were lost with a link, and keep the session
     * alive.
     */
    private void pollLater() {
        gateway.schedule(
                this::poll,
                Math.max(MIN_POLL_MILLIS, Math.min(MAX_POLL_MILLIS, session.ttlMillis() / 4)));
    }

    private void poll() {
        if (waited.isDone()) {
            return;
        }
        keepAlive()
                .whenComplete(
                        (alive, failure) -> {
                            if (failure != null) {
                                waited.completeExceptionally(failure);
                            } else if (!alive.grants().isEmpty()) {
                                waited.complete(true);
                            } else if (alive.gone().contains(number.value())) {
                                askWhyGone();
                            } else {
                                pollLater();
                            }
                        });
    }

    private CompletableFuture<Response> settle(boolean isGranted) {
        return ask(new Request.CancelAcquire(
                        session.id(),
                        number.spare(),
                        number.answeredUpTo(),
                        isGranted ? NO_ACQUIRE : number.value()))
                .exceptionally(
                        failure -> {
                            ApiError error = ApiError.of(failure);
                            if (!error.is(ErrorCode.ALREADY_COMPLETED)) {
                                throw error;
                            }
                            // The id has left the session's retry window, so no attempt can cancel
                            // the acquire now.
                            return new Response.Done();
                        });
    }

    private ObjectNode outcome(Response.KeptAlive alive) {
        if (alive.gone().contains(number.value())) {
            throw refusal == null ? notHeld() : refusal;
        }
        return alive.grants().stream()
                .findFirst()
                .flatMap(grant -> new HoldKey(number.value(), grant.token(), lock.name()).in(alive))
                .orElseThrow(
                        () ->
                                new ApiError(
                                        ApiError.Code.OUTCOME_UNKNOWN,
                                        "the acquire is still waiting, but its session has advanced by %d request ids: end it with /v1/cancel"
                                                .formatted(RequestNumber.WINDOW)));
    }

    private ApiError stillWaiting() {
        return new ApiError(
                ApiError.Code.STILL_WAITING,
                "\"%s\" is not granted yet: repeat this request within 5 s to keep its place in the queue"
                        .formatted(lock.name()));
    }

    private ApiError notHeld() {
        return new ApiError(
                ErrorCode.NOT_AVAILABLE,
                "\"%s\" was not granted in time, or this acquire has ended: try again with a new requestId"
                        .formatted(lock.name()));
    }

    private CompletableFuture<Response> ask(Request request) {
        return gateway.ask(call.caller(), session, request);
    }

    private CompletableFuture<Response.KeptAlive> keepAlive() {
        return gateway.keepAlive(call.caller(), session, List.of(number.value()));
    }
}
