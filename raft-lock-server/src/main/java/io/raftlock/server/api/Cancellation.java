package io.raftlock.server.api;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One attempt at a cancel. An acquire's request number depends on its lock mode, so this class
 * tries the number for every mode, whichever one the caller specified. Owned by the API's thread.
 */
final class Cancellation {
    private final Gateway gateway;
    private final Call call;
    private final SessionKey session;
    private final List<RequestNumber> acquires;

    Cancellation(Gateway gateway, Call call, List<String> modes) {
        this.gateway = gateway;
        this.call = call;
        session = call.fields().session();
        acquires =
                modes.stream()
                        .map(mode -> RequestNumber.ofAcquire(call.fields(), "acquireId", mode))
                        .toList();
        RequestNumber.id(call.fields(), "requestId");
    }

    CompletableFuture<Void> run() {
        return findLive()
                .thenCompose(
                        liveAcquires ->
                                liveAcquires.isEmpty()
                                        ? reportFailureAsUnknown(preemptAll())
                                        : forAll(liveAcquires, this::cancel));
    }

    /**
     * Cancels in advance an acquire that has either ended or not arrived yet. Checks again
     * afterwards, because in the meantime the acquire may arrive and an {@link Acquisition} may
     * accept its grant.
     */
    private CompletableFuture<Void> preemptAll() {
        return forAll(acquires, this::preempt)
                .thenCompose(done -> findLive())
                .thenCompose(liveAcquires -> forAll(liveAcquires, this::cancel));
    }

    private CompletableFuture<List<RequestNumber>> findLive() {
        List<Long> numbers = acquires.stream().map(RequestNumber::value).toList();
        return gateway.keepAlive(call.caller(), session, numbers)
                .thenApply(alive -> acquires.stream().filter(each -> isLive(each, alive)).toList());
    }

    /**
     * Returns whether the acquire is waiting or granted. A force-released hold is reported as both
     * granted and gone until the lock is handed over.
     */
    private static boolean isLive(RequestNumber acquire, Response.KeptAlive alive) {
        return !alive.gone().contains(acquire.value())
                || alive.grants().stream().anyMatch(grant -> grant.number() == acquire.value());
    }

    private CompletableFuture<Response> cancel(RequestNumber acquire) {
        RequestNumber number = numberOfCancel(acquire);
        return ask(number.value(), number.answeredUpTo(), acquire);
    }

    /**
     * Cancels in advance using the acquire's {@linkplain RequestNumber#spare spare number}, which
     * keeps the session's stored responses within their limit.
     */
    private CompletableFuture<Response> preempt(RequestNumber acquire) {
        long answeredUpTo =
                Math.min(acquire.answeredUpTo(), numberOfCancel(acquire).answeredUpTo());
        return ask(acquire.spare(), answeredUpTo, acquire)
                .exceptionally(
                        failure -> {
                            ApiError error = ApiError.of(failure);
                            if (!error.is(ErrorCode.ALREADY_COMPLETED)) {
                                throw error;
                            }
                            // The id has left the retry window, so a late acquire would be refused
                            // too.
                            return new Response.Done();
                        });
    }

    private RequestNumber numberOfCancel(RequestNumber acquire) {
        return RequestNumber.of(call.fields(), "requestId", "cancel " + acquire.value());
    }

    private CompletableFuture<Response> ask(long number, long answeredUpTo, RequestNumber acquire) {
        return gateway.ask(
                call.caller(),
                session,
                new Request.CancelAcquire(session.id(), number, answeredUpTo, acquire.value()));
    }

    private static CompletableFuture<Void> forAll(
            List<RequestNumber> numbers,
            Function<RequestNumber, CompletableFuture<Response>> step) {
        return CompletableFuture.allOf(
                numbers.stream().map(step).toArray(CompletableFuture[]::new));
    }

    private static CompletableFuture<Void> reportFailureAsUnknown(CompletableFuture<Void> steps) {
        return steps.exceptionally(
                failure -> {
                    throw ApiError.of(failure).afterEffect();
                });
    }
}
