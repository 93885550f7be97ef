package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The time of a try limits its wait in the queue, and does not make it miss a free lock. */
class ShortTryTest extends SimulatedClient {
    private static final Duration SHORT = ROUND_TRIP.dividedBy(2);
    private static final Duration OVERTIME = Duration.ofMillis(50);

    @Test
    void aFreeLockIsGotHoweverShortTheTime() throws Exception {
        openSession();
        assertThat(thread.call(() -> lock.tryLock(1, TimeUnit.NANOSECONDS))).isTrue();
        thread.run(lock::unlock);
        Optional<LockGrant> grant = thread.call(() -> lock.tryAcquire(SHORT));
        thread.run(grant.orElseThrow()::release);
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(SHORT);
        assertThat(timeUntilDone(tried, OVERTIME)).isLessThanOrEqualTo(ROUND_TRIP);
        assertThat(valueOf(tried)).isPresent();
    }

    @Test
    void afterALossAFreeLockIsGotInTheNextSession() {
        openSession();
        server.expire(session());
        loop.advance(ROUND_TRIP);
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(SHORT);
        assertThat(timeUntilDone(tried, OVERTIME)).isEqualTo(ROUND_TRIP.multipliedBy(2));
        assertThat(valueOf(tried)).isPresent();
    }

    @Test
    void whoIsGoneBeforeAnAnswerCanComeDoesNotQueue() {
        for (int at = 0; at < 10; at++) {
            openSession();
        }
        server.strangerLocks("k");
        cluster.received.clear();
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(SHORT);
        assertThat(timeUntilDone(tried, TTL)).isEqualTo(ROUND_TRIP);
        assertThat(valueOf(tried)).isEmpty();
        Duration longer = ROUND_TRIP.multipliedBy(2);
        tried = lock.tryAcquireAsync(longer);
        assertThat(timeUntilDone(tried, TTL)).isEqualTo(longer);
        assertThat(valueOf(tried)).isEmpty();
        assertThat(cluster.received(Request.Acquire.class))
                .extracting(Request.Acquire::queue)
                .containsExactly(false, true);
    }

    @Test
    void theFirstAnswersWhichAreSlowKeepNobodyOutOfTheQueue() {
        cluster.extraNanos = request -> Duration.ofMillis(80).toNanos();
        openSession();
        cluster.extraNanos = request -> 0;
        loop.advance(Duration.ofSeconds(1));
        server.strangerLocks("k");
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(OVERTIME);
        loop.advance(ROUND_TRIP.multipliedBy(2));
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(valueOf(tried)).isPresent();
    }

    @Test
    void whoHearsInOvertimeThatTheLockIsTakenWaitsNoLonger() {
        openSession();
        server.strangerLocks("k");
        cluster.extraNanos = request -> ROUND_TRIP.toNanos() * 5;
        CompletableFuture<Optional<LockGrant>> tried =
                lock.tryAcquireAsync(ROUND_TRIP.multipliedBy(2));
        assertThat(timeUntilDone(tried, TTL)).isEqualTo(ROUND_TRIP.multipliedBy(6));
        assertThat(valueOf(tried)).isEmpty();
        loop.advance(ROUND_TRIP.multipliedBy(6));
        cluster.extraNanos = request -> 0;
        server.strangerUnlocks("k");
        assertFree("after the try");
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 100, 1_500})
    void aTryWithoutAnAnswerEndsAfterAFewRoundTripsOrFiftyMillisecondsOrASecond(long millis) {
        openSession();
        cluster.extraNanos = request -> request instanceof Request.Acquire ? millis * 1_000_000 : 0;
        for (int at = 0; at < 50; at++) {
            CompletableFuture<LockGrant> future = lock.acquireAsync();
            loop.advance(Duration.ofMillis(millis).plus(ROUND_TRIP));
            valueOf(future).releaseAsync();
            loop.advance(Duration.ofMillis(millis).plus(ROUND_TRIP));
        }
        cluster.requestArrives = request -> !(request instanceof Request.Acquire);
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(SHORT);
        Duration took = timeUntilDone(tried, TTL);
        assertThat(took.minus(SHORT))
                .isBetween(
                        Duration.ofMillis(Math.max(50, Math.min(millis, 1_000))),
                        Duration.ofMillis(Math.max(51, Math.min(millis * 3 / 2, 1_001))));
        assertThat(valueOf(tried)).isEmpty();
    }

    @Test
    void whereAnswersAreLateNowAndThenAFreeLockIsGotAllTheSame() {
        openSession();
        cluster.extraNanos = request -> Duration.ofMillis(300).toNanos();
        CompletableFuture<LockGrant> late = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        cluster.extraNanos = request -> 0;
        valueOf(late).releaseAsync();
        loop.advance(ROUND_TRIP);
        openSession();
        cluster.extraNanos = request -> Duration.ofMillis(300).toNanos();
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(SHORT);
        loop.advance(Duration.ofMillis(300).plus(ROUND_TRIP));
        assertThat(valueOf(tried)).isPresent();
    }

    @Test
    void withoutALeaderTheTimeIsTheLimit() throws Exception {
        openSession();
        cluster.elect(-1);
        cluster.cutConnections();
        loop.advance(ROUND_TRIP);
        assertThat(timeUntilDone(lock.tryAcquireAsync(SHORT), TTL)).isEqualTo(SHORT);
        FutureTask<Boolean> tried = thread.start(() -> lock.tryLock(3, TimeUnit.MILLISECONDS));
        loop.advance(Duration.ofMillis(3));
        assertThat(thread.finishNow(tried)).isFalse();
    }

    @Test
    void aTryThatABusyLeaderPutsOffEndsInOvertime() {
        openSession();
        cluster.answers(Request.Acquire.class, new Response.Refused(ErrorCode.BUSY, "later"));
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(SHORT);
        assertThat(timeUntilDone(tried, TTL)).isLessThanOrEqualTo(SHORT.plus(OVERTIME));
        assertThat(valueOf(tried)).isEmpty();
        cluster.answersInstead = request -> null;
        loop.advance(Duration.ofSeconds(1));
        assertFree("after the try");
    }

    @Test
    void onePauseDoesNotKeepLaterTriesOutOfTheQueue() {
        for (int at = 0; at < 10; at++) {
            openSession();
        }
        cluster.extraNanos = request -> Duration.ofSeconds(1).toNanos();
        CompletableFuture<LockGrant> late = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(2));
        cluster.extraNanos = request -> 0;
        assertThat(valueOf(late).isHeld()).isTrue();
        CompletableFuture<Optional<LockGrant>> tried =
                lock.tryAcquireAsync(ROUND_TRIP.multipliedBy(2));
        loop.advance(ROUND_TRIP);
        assertThat(server.waiters("k")).isEqualTo(1);
        assertThat(tried).isNotDone();
    }

    @Test
    void theFirstTryOfANewClientAcquiresAFreeLock() throws Exception {
        cluster.extraNanos = request -> Duration.ofMillis(200).toNanos();
        CompletableFuture<Optional<LockGrant>> async =
                newClient(3).lock("other").tryAcquireAsync(SHORT);
        FutureTask<Boolean> blocking = thread.start(() -> lock.tryLock(SHORT));
        loop.advance(Duration.ofSeconds(2));

        assertThat(valueOf(async)).isPresent();
        assertThat(thread.finishNow(blocking)).isTrue();
    }

    @Test
    void aNewClientWaitsForASilentClusterOnlyOnce() {
        cluster.fallSilent();
        assertThat(timeUntilDone(lock.tryAcquireAsync(SHORT), TTL))
                .isBetween(Duration.ofSeconds(3), Duration.ofMillis(3_100));
        assertThat(timeUntilDone(lock.tryAcquireAsync(SHORT), TTL)).isEqualTo(SHORT);
    }

    @Test
    void aNewClientStopsWaitingWhenAllNodesHaveFailed() {
        cluster.killAll();
        assertThat(timeUntilDone(lock.tryAcquireAsync(SHORT), TTL))
                .isLessThan(Duration.ofMillis(300));
    }
}
