package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A grant that no function has received and none will is released, and no other grant. */
class UndeliveredGrantTest extends SimulatedClient {
    private final Queue<Runnable> busyPool = new ArrayDeque<>();
    private final List<LockGrant> received = new ArrayList<>();
    private final CompletableFuture<LockGrant> never = new CompletableFuture<>();

    enum Stage {
        APPLY,
        ACCEPT,
        COMPOSE,
        HANDLE,
        WHEN_COMPLETE,
        COMBINE,
        BOTH,
        APPLY_TO_EITHER,
        ACCEPT_EITHER,
        AFTER_A_FALLBACK,
        AFTER_A_TIMEOUT
    }

    private CompletableFuture<?> derive(Stage stage, CompletableFuture<LockGrant> acquire) {
        Executor pool = busyPool::add;
        CompletableFuture<String> done = CompletableFuture.completedFuture("done");
        return switch (stage) {
            case APPLY -> acquire.thenApplyAsync(received::add, pool);
            case ACCEPT -> acquire.thenAcceptAsync(received::add, pool);
            case COMPOSE ->
                    acquire.thenComposeAsync(
                            grant -> CompletableFuture.completedFuture(received.add(grant)), pool);
            case HANDLE -> acquire.handleAsync((grant, thrown) -> received.add(grant), pool);
            case WHEN_COMPLETE ->
                    acquire.whenCompleteAsync((grant, thrown) -> received.add(grant), pool);
            case COMBINE ->
                    acquire.thenCombineAsync(done, (grant, text) -> received.add(grant), pool);
            case BOTH ->
                    acquire.thenAcceptBothAsync(done, (grant, text) -> received.add(grant), pool);
            case APPLY_TO_EITHER -> acquire.applyToEitherAsync(never, received::add, pool);
            case ACCEPT_EITHER -> acquire.acceptEitherAsync(never, received::add, pool);
            case AFTER_A_FALLBACK ->
                    acquire.exceptionally(thrown -> null).thenAcceptAsync(received::add, pool);
            case AFTER_A_TIMEOUT ->
                    acquire.orTimeout(1, TimeUnit.DAYS).thenAcceptAsync(received::add, pool);
        };
    }

    private void timeOut(CompletableFuture<?> stage) {
        loop.advance(Duration.ofSeconds(1));
        stage.completeExceptionally(new TimeoutException());
        loop.advance(ROUND_TRIP);
    }

    private void runPool() {
        while (!busyPool.isEmpty()) {
            busyPool.remove().run();
        }
        loop.advance(ROUND_TRIP);
    }

    @ParameterizedTest
    @EnumSource
    void aStageThatTimesOutWhileItWaitsForAThreadFreesTheLock(Stage stage) {
        CompletableFuture<LockGrant> acquire = lock.acquireAsync();
        timeOut(derive(stage, acquire));
        assertThat(busyPool).as("the grant had arrived").isNotEmpty();
        assertFree("before the pool has a thread");
        runPool();
        assertThat(received).isEmpty();
        assertThatThrownBy(acquire::join).isInstanceOf(CancellationException.class);
    }

    @ParameterizedTest
    @EnumSource
    void anotherStageMayStillReceiveTheGrant(Stage stage) {
        CompletableFuture<LockGrant> acquire = lock.acquireAsync();
        CompletableFuture<?> patient = derive(stage, acquire);
        timeOut(derive(stage, acquire));
        runPool();
        assertThat(patient).isCompleted();
        assertThat(received).singleElement().matches(LockGrant::isHeld);
    }

    @Test
    void aFunctionThatIsRunningKeepsTheGrant() {
        AtomicReference<CompletableFuture<?>> stage = new AtomicReference<>();
        stage.set(
                lock.acquireAsync()
                        .thenAcceptAsync(
                                grant -> {
                                    timeOut(stage.get());
                                    received.add(grant);
                                },
                                busyPool::add));
        loop.advance(Duration.ofSeconds(1));
        runPool();
        assertThat(stage.get()).isCompletedExceptionally();
        assertThat(received).singleElement().matches(LockGrant::isHeld);
    }

    static Stream<Consumer<CompletableFuture<LockGrant>>> otherReceivers() {
        return Stream.of(
                acquire -> acquire.getNow(null),
                CompletableFuture::copy,
                CompletableFuture::minimalCompletionStage,
                acquire -> acquire.thenRun(() -> {}),
                acquire -> new CompletableFuture<>().thenAcceptBoth(acquire, (other, grant) -> {}));
    }

    @ParameterizedTest
    @MethodSource("otherReceivers")
    void aReceiverThatCannotBeWatchedKeepsTheGrant(
            Consumer<CompletableFuture<LockGrant>> receiver) {
        CompletableFuture<LockGrant> acquire = lock.acquireAsync();
        receiver.accept(acquire);
        timeOut(derive(Stage.ACCEPT, acquire));
        assertThat(valueOf(acquire).isHeld()).isTrue();
    }

    @Test
    void aThreadThatHasJoinedKeepsTheGrant() {
        CompletableFuture<LockGrant> acquire = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        LockGrant grant = acquire.join();
        timeOut(derive(Stage.ACCEPT, acquire));
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void aBlockedCallbackExecutorDoesNotKeepTheLock() {
        RaftLockClient blocked = build(builder().callbackExecutor(busyPool::add), 3);
        timeOut(blocked.lock("k").acquireAsync().thenAccept(received::add));
        assertFree("before the executor runs again");
    }

    @Test
    void aPoolThatRejectsTheFunctionFreesTheLock() {
        CompletableFuture<Void> stage =
                lock.tryAcquireAsync(TTL)
                        .thenAcceptAsync(
                                grant -> {},
                                task -> {
                                    throw new RejectedExecutionException();
                                });
        loop.advance(Duration.ofSeconds(1));
        assertThat(failureOf(stage)).isInstanceOf(RejectedExecutionException.class);
        assertFree("after the rejection");
    }

    @Test
    void aStageThatWaitsForTwoLocksGivesUpBoth() {
        server.strangerLocks("other");
        timeOut(
                lock.acquireAsync()
                        .thenAcceptBoth(
                                client.lock("other").acquireAsync(), (first, second) -> {}));
        assertThat(server.waiters("other")).isZero();
        assertFree("after the timeout");
    }

    @Test
    void timeoutsStillEndTheirStages() throws Exception {
        server.strangerLocks("k");
        assertThatThrownBy(lock.acquireAsync().orTimeout(1, TimeUnit.MILLISECONDS)::join)
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(
                        lock.acquireAsync()
                                .thenApply(grant -> "held")
                                .completeOnTimeout("late", 1, TimeUnit.MILLISECONDS)
                                .get())
                .isEqualTo("late");
    }
}
