package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A call is given up while its grant is on the way: nobody may be left with the lock. */
class CancelAgainstGrantTest extends SimulatedClient {
    private static final Duration TIMEOUT = Duration.ofMillis(100);

    /**
     * T: the time is over here; R: the holder's release is applied, P: the grant is delivered; C:
     * the cancel is applied. There are no other orders, for R comes before P, and T before C.
     */
    @ParameterizedTest
    @ValueSource(strings = {"TCRP", "TRCP", "TRPC", "RTCP", "RTPC", "RPTC"})
    void inEveryOrderAFutureOwnsTheLockOrIsNeitherHolderNorWaiter(String order) {
        openSession();
        server.strangerLocks("k");
        long deadline = loop.nanoTime() + TIMEOUT.toNanos();
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(TIMEOUT);
        play(order, deadline, () -> assertThat(tried).as("ends on time").isDone());
        Optional<LockGrant> got = valueOf(tried);
        assertOwnsOrIsGone(order, got.isPresent());
        got.ifPresent(LockGrant::releaseAsync);
        loop.advance(ROUND_TRIP);
        assertFree(order);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TCRP", "TRCP", "TRPC", "RTCP", "RTPC", "RPTC"})
    void inEveryOrderAThreadOwnsTheLockOrIsNeitherHolderNorWaiter(String order) throws Exception {
        openSession();
        server.strangerLocks("k");
        long deadline = loop.nanoTime() + TIMEOUT.toNanos();
        FutureTask<Boolean> tried =
                thread.start(() -> lock.tryLock(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        play(order, deadline, () -> thread.finishNow(tried));
        assertThat(thread.call(lock::isHeldByCurrentThread)).isEqualTo(tried.get());
        assertOwnsOrIsGone(order, tried.get());
        if (tried.get()) {
            thread.run(lock::unlock);
        }
        assertFree(order);
    }

    private interface Step {
        void run() throws Exception;
    }

    private void play(String order, long deadline, Step whenTimeIsOver) {
        cluster.responseWaits = (response, push) -> push;
        cluster.requestWaits = Request.CancelAcquire.class::isInstance;
        loop.advance(ROUND_TRIP.multipliedBy(5));
        assertThat(server.waiters("k")).isEqualTo(1);
        for (char step : order.toCharArray()) {
            switch (step) {
                case 'T' -> timeIsOver(deadline, whenTimeIsOver);
                case 'R' -> server.strangerUnlocks("k");
                case 'P' -> cluster.letResponsesGo();
                default -> cluster.letRequestsGo();
            }
            // Long enough for a message to arrive where it waits, or where it was let go to.
            loop.advance(ROUND_TRIP.dividedBy(2));
        }
        loop.advance(ROUND_TRIP.dividedBy(2));
    }

    private void timeIsOver(long deadline, Step whenTimeIsOver) {
        loop.advance(Duration.ofNanos(deadline - loop.nanoTime()));
        try {
            whenTimeIsOver.run();
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
        loop.settle();
    }

    private void assertOwnsOrIsGone(String order, boolean owns) {
        assertThat(owns).as(order).isEqualTo(order.equals("RPTC"));
        assertThat(server.isHeldBy(session(), "k")).as(order).isEqualTo(owns);
        assertThat(server.waiters("k")).as(order).isZero();
        assertThat(cluster.count(Request.CancelAcquire.class)).as(order).isEqualTo(owns ? 0 : 1);
    }

    @Test
    void withoutALeaderATryEndsOnTimeAndItsCancelIsRetriedUntilItIsAcknowledged() {
        openSession();
        server.strangerLocks("k");
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(TIMEOUT);
        loop.advance(ROUND_TRIP.multipliedBy(5));
        cluster.elect(-1);
        assertThat(timeUntilDone(tried, TTL)).isLessThanOrEqualTo(TIMEOUT);
        assertThat(valueOf(tried)).isEmpty();
        loop.advance(Duration.ofSeconds(3));
        assertThat(server.waiters("k")).isEqualTo(1);
        // The first answers are lost with their connections.
        int[] lost = {3};
        cluster.responseArrives =
                (response, push) -> {
                    if (response.kind() != Response.Kind.CANCELLED || lost[0]-- <= 0) {
                        return true;
                    }
                    cluster.cutConnections();
                    return false;
                };
        cluster.elect(2);
        loop.advance(TTL.dividedBy(2));
        List<Request.CancelAcquire> cancels = cluster.received(Request.CancelAcquire.class);
        assertThat(cancels).hasSizeGreaterThanOrEqualTo(4);
        assertThat(cancels.stream().map(Request.CancelAcquire::number).distinct()).hasSize(1);
        loop.advance(PERIOD.multipliedBy(5));
        assertThat(cluster.received(Request.CancelAcquire.class)).hasSameSizeAs(cancels);
        server.strangerUnlocks("k");
        assertFree("after the cancel");
    }

    @Test
    void aThreadThatTriesAgainWhileItsLastTryIsTakenBackIsNotRefused() throws Exception {
        openSession();
        server.strangerLocks("k");
        cluster.requestWaits = Request.CancelAcquire.class::isInstance;
        FutureTask<Boolean> first = thread.start(() -> lock.tryLock(5, TimeUnit.MILLISECONDS));
        loop.advance(Duration.ofMillis(5));
        assertThat(thread.finishNow(first)).isFalse();
        FutureTask<Boolean> second = thread.start(() -> lock.tryLock(1, TimeUnit.DAYS));
        loop.advance(Duration.ofMillis(300));
        assertThat(server.waiters("k")).as("the first, not taken back yet").isEqualTo(1);
        cluster.letRequestsGo();
        loop.advance(TTL);
        server.strangerUnlocks("k");
        assertThat(thread.finish(second)).isTrue();
        thread.run(lock::unlock);
        assertFree("after both");
    }

    @Test
    void aTimedOutWaitIsTakenBackAndReportedOnTime() {
        server.strangerLocks("k");
        CompletableFuture<Optional<LockGrant>> future =
                lock.tryAcquireAsync(Duration.ofMillis(100));
        loop.advance(Duration.ofMillis(99));
        assertThat(future).isNotDone();
        assertThat(server.waiters("k")).isEqualTo(1);
        loop.advance(Duration.ofMillis(1));
        assertThat(valueOf(future)).isEmpty();
        loop.advance(ROUND_TRIP);
        assertThat(server.waiters("k")).isZero();
    }

    @Test
    void aGrantThatComesAfterTheTimeoutIsGivenBack() {
        openSession();
        server.strangerLocks("k");
        CompletableFuture<Optional<LockGrant>> future =
                lock.tryAcquireAsync(Duration.ofMillis(100));
        loop.advance(Duration.ofMillis(99).plusNanos(500_000));
        server.strangerUnlocks("k");
        assertThat(server.isHeld("k")).isTrue();
        loop.advance(Duration.ofMillis(1));
        assertThat(valueOf(future)).isEmpty();
        loop.advance(ROUND_TRIP);
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void aGrantThatComesBeforeTheTimeoutCounts() {
        openSession();
        server.strangerLocks("k");
        CompletableFuture<Optional<LockGrant>> future =
                lock.tryAcquireAsync(Duration.ofMillis(100));
        loop.advance(Duration.ofMillis(98).plusNanos(500_000));
        server.strangerUnlocks("k");
        loop.advance(Duration.ofMillis(10));
        assertThat(valueOf(future)).isPresent();
        assertThat(server.isHeld("k")).isTrue();
        loop.advance(Duration.ofSeconds(5));
        assertThat(server.isHeld("k")).isTrue();
    }

    @Test
    void aCancelIsRetriedUntilItIsAcknowledged() {
        openSession();
        server.strangerLocks("k");
        cluster.requestArrives = request -> !(request instanceof Request.CancelAcquire);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofMillis(10));
        assertThat(future.cancel(true)).isTrue();
        loop.advance(Duration.ofMillis(500));
        assertThat(server.waiters("k")).isEqualTo(1);
        cluster.requestArrives = request -> true;
        cluster.cutConnections();
        loop.advance(Duration.ofMillis(300));
        assertThat(server.waiters("k")).isZero();
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(2);
    }

    @Test
    void aThreadWhoseCancelIsPutOffForLongGetsTheLockAfterwards() throws Exception {
        openSession();
        server.strangerLocks("k");
        tryWhileCancelsArePutOff(thread);
        FutureTask<?> waits = thread.start(Executors.callable(lock::lock));
        loop.advance(Duration.ofMinutes(1));
        assertThat(waits.isDone()).isFalse();
        cluster.answersInstead = request -> null;
        server.strangerUnlocks("k");
        loop.advance(Duration.ofSeconds(2));
        thread.finishNow(waits);
        assertThat(thread.call(lock::isHeldByCurrentThread)).isTrue();
        thread.run(lock::unlock);
        assertFree("after the cancel was applied at last");
    }

    @Test
    void aLateAnswerUnderTheFirstNumberIsNotTakenForThatOfTheSecond() throws Exception {
        openSession();
        server.strangerLocks("k");
        tryWhileCancelsArePutOff(thread);
        cluster.responseWaits = (response, push) -> isAlreadyHeld(response);
        FutureTask<?> waits = thread.start(Executors.callable(lock::lock));
        loop.advance(Duration.ofSeconds(1));
        int connects = cluster.connects.size();
        assertThat(cluster.waitingResponses()).isEqualTo(1);
        // Asked again after three seconds, the cluster says it a second time.
        cluster.responseWaits = (response, push) -> response instanceof Response.Queued;
        cluster.answersInstead = request -> null;
        for (int second = 0; second < 4; second++) {
            // Else the connection would seem dead, and the first answer would die with it.
            client.lock("other").acquireAsync().thenCompose(LockGrant::releaseAsync);
            loop.advance(Duration.ofSeconds(1));
        }
        assertThat(cluster.connects).hasSize(connects);
        assertThat(server.waiters("k")).isEqualTo(1);
        cluster.letResponsesGo();
        loop.advance(Duration.ofSeconds(1));
        assertThat(server.waiters("k")).isEqualTo(1);
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP.multipliedBy(2));
        thread.finishNow(waits);
        assertThat(thread.call(lock::isHeldByCurrentThread)).isTrue();
        thread.run(lock::unlock);
        assertFree("after the late answer");
    }

    /** Leaves the thread in the queue of the lock though it does not wait for it any more. */
    private void tryWhileCancelsArePutOff(Caller thread) throws Exception {
        cluster.putsOff(Request.CancelAcquire.class);
        FutureTask<Boolean> tried = thread.start(() -> lock.tryLock(100, TimeUnit.MILLISECONDS));
        loop.advance(Duration.ofMillis(100));
        assertThat(thread.finishNow(tried)).isFalse();
    }

    private static boolean isAlreadyHeld(Response response) {
        return response instanceof Response.Refused refused
                && refused.code() == ErrorCode.ALREADY_HELD;
    }

    @Test
    void acquiresThatAreGivenUpWhileNobodyAnswersLeaveRoomForOthers() {
        openSession();
        server.strangerLocks("k");
        cluster.fallSilent();
        List<CompletableFuture<LockGrant>> futures =
                Stream.generate(lock::acquireAsync).limit(5_000).toList();
        loop.advance(ROUND_TRIP);
        for (int at = futures.size() - 1; at >= 0; at--) {
            futures.get(at).cancel(false);
        }
        loop.advance(ROUND_TRIP);
        cluster.speakAgain();
        cluster.cutConnections();
        loop.advance(Duration.ofSeconds(1));
        assertThat(server.waiters("k")).isZero();
        server.strangerUnlocks("k");
        assertThat(grant().isHeld()).isTrue();
    }

    @Test
    void aCancelThatOvertakesItsAcquireWins() {
        openSession();
        cluster.requestArrives = request -> !(request instanceof Request.Acquire);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.settle();
        future.cancel(true);
        loop.advance(Duration.ofSeconds(1));
        cluster.requestArrives = request -> true;
        cluster.cutConnections();
        loop.advance(Duration.ofSeconds(5));
        assertThat(server.isHeld("k")).isFalse();
        assertThat(grant().isHeld()).isTrue();
    }

    @Test
    void aCallThatIsCancelledBeforeItIsSentIsNeverSent() {
        cluster.killAll();
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        future.cancel(false);
        cluster.restart(0);
        cluster.elect(0);
        loop.advance(Duration.ofSeconds(5));
        assertThat(server.sessions()).isNotEmpty();
        assertThat(cluster.count(Request.Acquire.class)).isZero();
    }

    @Test
    void aFutureThatTheUserTimesOutGivesTheLockBack() {
        server.strangerLocks("k");
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofMillis(200));
        future.completeExceptionally(new IllegalStateException("the user's own reason"));
        loop.advance(Duration.ofMillis(10));
        assertThat(server.waiters("k")).isZero();
    }
}
