package io.raftlock.server.api;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One HTTP attempt to cancel an acquire. An acquire's request number depends on its lock mode, so
 * this class tries the number for every mode, regardless of the mode that the caller specified.
 * Owned by the API's thread.
 */
final class Cancellation {
    private final Gateway gateway;
    private final Call call;
    private final SessionKey session;
    private final List<RequestNumber> candidateNumbers;

    Cancellation(Gateway gateway, Call call, List<String> modes) {
        this.gateway = gateway;
        this.call = call;
        session = call.fields().session();
        candidateNumbers =
                modes.stream()
                        .map(mode -> RequestNumber.ofAcquire(call.fields(), "acquireId", mode))
                        .toList();
        // Validate the request id before anything is sent.
        RequestNumber.id(call.fields(), "requestId");
    }

    CompletableFuture<Void> run() {
        return findLiveAcquires()
                .thenCompose(
                        liveAcquires ->
                                liveAcquires.isEmpty()
                                        ? cancelAllInAdvance()
                                        : forAll(liveAcquires, this::cancel));
    }

    /**
     * Cancels every candidate number, in case the acquire has yet to reach the leader. Then looks
     * for live acquires again and cancels those, because in the meantime the acquire may have
     * arrived and an {@link Acquisition} may have accepted its grant.
     */
    private CompletableFuture<Void> cancelAllInAdvance() {
        return forAll(candidateNumbers, this::cancelInAdvance)
                .thenCompose(done -> findLiveAcquires())
                .thenCompose(liveAcquires -> forAll(liveAcquires, this::cancel))
                .exceptionallyCompose(ApiError::failAsUnknown);
    }

    private CompletableFuture<List<RequestNumber>> findLiveAcquires() {
        List<Long> numbers = candidateNumbers.stream().map(RequestNumber::value).toList();
        return gateway.keepAlive(call.caller(), session, numbers)
                .thenApply(
                        keptAlive ->
                                candidateNumbers.stream()
                                        .filter(each -> isLive(each, keptAlive))
                                        .toList())
                .exceptionally(this::allIfSessionIsEnding);
    }

    /** An ending session gets no keep-alive, but may cancel. An ended one is refused then too. */
    private List<RequestNumber> allIfSessionIsEnding(Throwable failure) {
        ApiError error = ApiError.of(failure);
        if (!error.is(ErrorCode.SESSION_EXPIRED)) {
            throw error;
        }
        return candidateNumbers;
    }

    /**
     * Returns whether the acquire is waiting or granted. A force-released hold is reported as both
     * granted and ended ("gone") until the lock passes to its next holder.
     */
    private static boolean isLive(RequestNumber acquire, Response.KeptAlive keptAlive) {
        return !keptAlive.gone().contains(acquire.value())
                || keptAlive.grants().stream().anyMatch(grant -> grant.number() == acquire.value());
    }

    private CompletableFuture<Response> cancel(RequestNumber acquire) {
        RequestNumber number = cancelRequestNumber(acquire);
        return sendCancel(number.value(), number.answeredUpTo(), acquire);
    }

    /**
     * Cancels an acquire that may not have reached the leader yet. The cancel request uses the
     * acquire's {@linkplain RequestNumber#spare spare number}, a request number that is reserved
     * for one follow-up to the acquire. The cluster stores a response for each request number, so
     * using new numbers could exceed the session's limit on stored responses.
     */
    private CompletableFuture<Response> cancelInAdvance(RequestNumber acquire) {
        long answeredUpTo =
                Math.min(acquire.answeredUpTo(), cancelRequestNumber(acquire).answeredUpTo());
        return sendCancel(acquire.spare(), answeredUpTo, acquire)
                .exceptionally(ApiError::doneIfTooOld);
    }

    /** Returns the number of the request that cancels the given acquire. */
    private RequestNumber cancelRequestNumber(RequestNumber acquire) {
        return RequestNumber.of(call.fields(), "requestId", "cancel " + acquire.value());
    }

    private CompletableFuture<Response> sendCancel(
            long number, long answeredUpTo, RequestNumber acquire) {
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
}
