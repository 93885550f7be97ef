package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Asynchronous tasks under a lock. */
class AsyncTaskTest extends SimulatedClient {
    private final CompletableFuture<String> stage = new CompletableFuture<>();
    private final List<LockGrant> grants = new ArrayList<>();

    /** Starts a task whose stage the test completes. */
    private CompletableFuture<String> begin() {
        CompletableFuture<String> result =
                lock.runAsync(
                        grant -> {
                            grants.add(grant);
                            return stage;
                        });
        loop.advance(Duration.ofSeconds(1));
        return result;
    }

    @Test
    void theLockIsHeldUntilTheStageOfTheTaskHasEnded() {
        CompletableFuture<String> result = begin();
        loop.advance(TTL.multipliedBy(3));
        assertThat(server.isHeld("k")).isTrue();
        assertThat(grants.get(0).token().value()).isPositive();
        stage.complete("done");
        assertThat(result).as("before the lock is free").isNotDone();
        loop.advance(ROUND_TRIP);
        assertThat(valueOf(result)).isEqualTo("done");
        assertFree("after the task");
    }

    @Test
    void aTaskNeedNotUseTheGrantAndMayReturnNothing() {
        CompletableFuture<Void> result =
                lock.runAsync(() -> CompletableFuture.<Void>completedFuture(null));
        loop.advance(Duration.ofSeconds(1));
        assertThat(valueOf(result)).isNull();
        assertFree("after the task");
    }

    @Test
    void whatTheTaskThrowsIsTheCauseAndFreesTheLock() {
        IllegalStateException thrown = new IllegalStateException("before there was a stage");
        CompletableFuture<String> early =
                lock.runAsync(
                        () -> {
                            throw thrown;
                        });
        loop.advance(Duration.ofSeconds(1));
        assertThat(failureOf(early)).isSameAs(thrown);
        assertFree("after an exception");

        IOException failure = new IOException("disk");
        CompletableFuture<String> late =
                lock.runAsync(() -> stage.thenApply(text -> text + " of a later stage"));
        loop.advance(ROUND_TRIP);
        stage.completeExceptionally(failure);
        loop.advance(ROUND_TRIP);
        assertThat(failureOf(late)).isSameAs(failure).hasNoSuppressedExceptions();
        assertFree("after a failure");

        CompletableFuture<String> none = lock.runAsync(() -> null);
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertThat(failureOf(none))
                .hasMessage("the task returned null instead of a CompletionStage");
        assertFree("after a task without a stage");
    }

    @Test
    void aLossDuringTheTaskFailsTheFutureUnlessTheTaskFails() {
        CompletableFuture<String> result = begin();
        server.expire(session());
        loop.advance(ROUND_TRIP);
        stage.complete("done");
        loop.advance(ROUND_TRIP);
        assertThat(failureOf(result)).isInstanceOf(LockLostException.class);

        CompletableFuture<String> failing = new CompletableFuture<>();
        CompletableFuture<String> second = lock.runAsync(() -> failing);
        loop.advance(Duration.ofSeconds(1));
        server.expire(session());
        loop.advance(ROUND_TRIP);
        IOException failure = new IOException("half done");
        failing.completeExceptionally(failure);
        loop.advance(ROUND_TRIP);
        assertThat(failureOf(second)).isSameAs(failure);
        assertThat(failure.getSuppressed())
                .hasSize(1)
                .hasOnlyElementsOfType(LockLostException.class);
    }

    @Test
    void cancellingTheFutureEndsTheWaitAndTheTaskNeverRuns() {
        openSession();
        server.strangerLocks("k");
        CompletableFuture<String> cancelled = begin();
        CompletableFuture<String> timedOut = begin();
        assertThat(server.waiters("k")).isEqualTo(2);
        assertThat(cancelled.cancel(false)).isTrue();
        timedOut.completeExceptionally(new TimeoutException());
        loop.advance(ROUND_TRIP);
        assertThat(server.waiters("k")).isZero();
        server.strangerUnlocks("k");
        assertFree("after both have ended");
        assertThat(grants).isEmpty();
    }

    /** Whenever the cancel hits, the lock is free in the end, and not before the task is. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFutureThatIsCancelledAtAnyTimeLeavesNoHold(boolean isTimed) {
        openSession();
        for (int tenths = 0; tenths < 40; tenths++) {
            grants.clear();
            CompletableFuture<String> work = new CompletableFuture<>();
            Function<LockGrant, CompletableFuture<String>> task =
                    grant -> {
                        grants.add(grant);
                        return work;
                    };
            CompletableFuture<String> result =
                    isTimed ? lock.runAsync(TTL, task) : lock.runAsync(task);
            loop.advance(ROUND_TRIP.dividedBy(10).multipliedBy(tenths));
            result.cancel(true);
            loop.advance(ROUND_TRIP.multipliedBy(3));
            assertThat(server.isHeld("k")).isEqualTo(!grants.isEmpty());
            assertThat(work).as("is the user's").isNotDone();
            work.complete("done");
            loop.advance(ROUND_TRIP);
            assertThat(result).isCancelled();
            assertFree("after " + tenths);
        }
        assertThat(grants).hasSize(1);
    }

    @Test
    void aStageThatIsCancelledFreesTheLock() {
        CompletableFuture<String> result = begin();
        stage.cancel(true);
        loop.advance(ROUND_TRIP);
        assertThat(result).isCancelled();
        assertThat(result.handle((value, thrown) -> thrown).join())
                .isInstanceOf(CancellationException.class);
        assertFree("after the cancel");
    }

    @Test
    void aTimeoutLimitsTheWaitAndNotTheTask() {
        CompletableFuture<String> first = lock.runAsync(Duration.ofSeconds(1), () -> stage);
        CompletableFuture<String> second =
                lock.runAsync(Duration.ofSeconds(2), grant -> fail("ran"));
        loop.advance(Duration.ofSeconds(3));
        assertThat(failureOf(second))
                .isInstanceOf(TimeoutException.class)
                .hasMessage("the lock \"k\" was still held by another owner after 2 s");
        stage.complete("done");
        loop.advance(ROUND_TRIP);
        assertThat(valueOf(first)).isEqualTo("done");
        assertFree("after both");
    }

    @Test
    void anOutageIsNoTimeout() {
        cluster.killAll();
        CompletableFuture<String> result = lock.runAsync(Duration.ofSeconds(1), () -> stage);
        loop.advance(Duration.ofSeconds(2));
        assertThat(failureOf(result)).isInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    void optionsApplyToTheHold() {
        AcquireOptions brief = AcquireOptions.defaults().maxHold(Duration.ofSeconds(1));
        CompletableFuture<String> untimed = lock.runAsync(brief, grant -> stage);
        CompletableFuture<String> timed = client.lock("other").runAsync(TTL, brief, grant -> stage);
        loop.advance(Duration.ofSeconds(2));
        stage.complete("too late");
        loop.advance(ROUND_TRIP);
        assertThat(failureOf(untimed)).isInstanceOf(LockLostException.class);
        assertThat(failureOf(timed)).isInstanceOf(LockLostException.class);
    }

    @Test
    void withoutTheLockTheTaskDoesNotRun() {
        close(client);
        CompletableFuture<String> result = begin();
        assertThat(failureOf(result)).isInstanceOf(IllegalStateException.class);
        assertThat(grants).isEmpty();
        assertThat(cluster.count(Request.Acquire.class)).isZero();
    }
}
