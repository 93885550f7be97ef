package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Waits for locks as observations of Micrometer. */
class TracingTest extends ThreadedClient {
    private static final Duration LONG = Duration.ofSeconds(Patience.SECONDS);

    private final ObservationRegistry registry = ObservationRegistry.create();
    private final List<Observation.Context> waits = new CopyOnWriteArrayList<>();
    private final List<Event> onTheLoop = new CopyOnWriteArrayList<>();
    private final ExecutorService callbackThread = Executors.newSingleThreadExecutor();
    private volatile Event failsAt;

    enum Event {
        SUPPORTS,
        START,
        ERROR,
        SCOPE_OPENED,
        SCOPE_CLOSED,
        STOP
    }

    private final class Handler implements ObservationHandler<Observation.Context> {
        private void handle(Event event) {
            if (loop.inLoop()) {
                onTheLoop.add(event);
            }
            if (event == failsAt) {
                throw new LinkageError("a broken tracer");
            }
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            handle(Event.SUPPORTS);
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            handle(Event.START);
        }

        @Override
        public void onError(Observation.Context context) {
            handle(Event.ERROR);
        }

        @Override
        public void onScopeOpened(Observation.Context context) {
            handle(Event.SCOPE_OPENED);
        }

        @Override
        public void onScopeClosed(Observation.Context context) {
            handle(Event.SCOPE_CLOSED);
        }

        @Override
        public void onStop(Observation.Context context) {
            if (context.getName().equals("raftlock.acquire")) {
                waits.add(context);
            }
            handle(Event.STOP);
        }
    }

    @Override
    RaftLockClient.Builder builder() {
        registry.observationConfig().observationHandler(new Handler());
        return super.builder().observationRegistry(registry).callbackExecutor(callbackThread);
    }

    @AfterEach
    void noHandlerRanOnTheLoopAndNoScopeIsLeftOpen() throws Exception {
        assertThat(onTheLoop).isEmpty();
        assertThat(callbackThread.submit(registry::getCurrentObservation).get()).isNull();
        callbackThread.shutdown();
    }

    private List<String> outcomes() {
        return waits.stream()
                .map(wait -> wait.getLowCardinalityKeyValue("raftlock.outcome").getValue())
                .toList();
    }

    @Test
    void eachKindOfAcquireIsAChildOfTheCallersObservation() throws Exception {
        Observation request = Observation.start("request", registry);
        request.scopedChecked(
                () -> {
                    lock.run(() -> {});
                    lock.run(LONG, () -> {});
                    lock.acquire().release();
                    lock.tryAcquire(LONG).orElseThrow().release();
                    lock.acquireAsync().get().release();
                    lock.tryAcquireAsync(LONG).get().orElseThrow().release();
                    client.semaphore("k", 2).run(() -> {});
                });
        assertThat(waits)
                .hasSize(7)
                .allSatisfy(
                        wait -> {
                            assertThat(wait.getParentObservation()).isSameAs(request);
                            assertThat(wait.getLowCardinalityKeyValues())
                                    .containsExactly(KeyValue.of("raftlock.outcome", "acquired"));
                            assertThat(wait.getHighCardinalityKeyValues())
                                    .containsExactly(KeyValue.of("raftlock.lock", "k"));
                        });
    }

    @Test
    void theSpanCoversTheWaitAndNotTheTask() throws Exception {
        onLoop(() -> server.strangerLocks("k"));
        CompletableFuture<List<String>> seenByTask =
                lock.runAsync(() -> CompletableFuture.completedFuture(outcomes()));
        awaitOnLoop(() -> server.waiters("k") == 1);
        assertThat(waits).isEmpty();
        onLoop(() -> server.strangerUnlocks("k"));
        assertThat(seenByTask.get()).containsExactly("acquired");
        assertThat(lock.call(this::outcomes)).containsExactly("acquired", "acquired");
    }

    @Test
    void onlyRefusalsAndFailuresAreErrors() throws Exception {
        onLoop(() -> server.strangerLocks("k"));
        assertThat(lock.tryLock()).isFalse();
        assertThat(lock.tryAcquireAsync(Duration.ZERO).get()).isEmpty();
        lock.acquireAsync().cancel(false);
        awaitOnLoop(() -> server.waiters("k") == 0);
        FutureTask<LockGrant> interrupted = inThread(lock::acquire);
        awaitOnLoop(() -> server.waiters("k") == 1);
        interrupted.cancel(true);
        awaitOnLoop(() -> waits.size() == 4);
        assertThatThrownBy(client.readWriteLock("k").readLock()::lock)
                .isInstanceOf(LockRefusedException.class);
        client.close(Duration.ZERO);
        assertThatThrownBy(lock.acquireAsync()::get)
                .hasCauseInstanceOf(IllegalStateException.class);

        assertThat(outcomes())
                .containsExactly(
                        "timeout", "timeout", "cancelled", "cancelled", "refused", "failed");
        assertThat(waits.subList(0, 4)).allMatch(wait -> wait.getError() == null);
        assertThat(waits.get(4).getError()).isInstanceOf(LockRefusedException.class);
        assertThat(waits.get(5).getError()).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void reentriesLatchesAndCandidatesHaveNoSpan() throws Exception {
        lock.run(() -> lock.run(() -> {}));
        client.latch("latch", 1).countDown();
        client.latch("latch", 1).await();
        CompletableFuture<FencingToken> elected = new CompletableFuture<>();
        client.election("election")
                .campaign(
                        new LeaderListener() {
                            @Override
                            public void onElected(FencingToken token) {
                                elected.complete(token);
                            }

                            @Override
                            public void onRevoked() {}
                        });
        elected.get();
        assertThat(waits).hasSize(1);
    }

    @Test
    void aTaskAndTheDependentsOfItsResultRunInTheCallersObservation() throws Exception {
        Function<LockGrant, CompletableFuture<Observation>> task =
                grant -> CompletableFuture.completedFuture(registry.getCurrentObservation());
        onLoop(() -> server.strangerLocks("k"));
        Observation request = Observation.start("request", registry);
        List<CompletableFuture<Observation>> results =
                request.scoped(
                        () ->
                                List.of(
                                        lock.runAsync(task),
                                        lock.runAsync(AcquireOptions.defaults(), task),
                                        lock.runAsync(LONG, task)));
        List<CompletableFuture<Observation>> dependents =
                results.stream()
                        .map(result -> result.thenApply(any -> registry.getCurrentObservation()))
                        .toList();
        CompletableFuture<Observation> untraced = lock.runAsync(task);
        onLoop(() -> server.strangerUnlocks("k"));

        assertThat(untraced.get()).isNull();
        assertThat(dependents).map(CompletableFuture::join).containsOnly(request);
        assertThat(results).map(CompletableFuture::join).containsOnly(request);
    }

    @Test
    void theOnlyCallbackThreadCanWaitForATracedAcquire() throws Exception {
        Optional<LockGrant> grant =
                callbackThread
                        .submit(() -> lock.tryAcquireAsync(LONG).join())
                        .get(Patience.SECONDS, TimeUnit.SECONDS);
        assertThat(grant).isPresent();
        assertThat(outcomes()).containsExactly("acquired");
    }

    @ParameterizedTest
    @EnumSource(Event.class)
    void aHandlerThatThrowsAffectsNoLock(Event event) throws Exception {
        Observation.Scope request = Observation.start("request", registry).openScope();
        failsAt = event;
        try {
            assertThat(lock.call(lock::holdCount)).isOne();
            lock.acquire().release();
            lock.acquireAsync().get().release();

            onLoop(() -> server.strangerLocks("k"));
            assertThatThrownBy(client.readWriteLock("k").readLock()::lock)
                    .isInstanceOf(LockRefusedException.class);
            CompletableFuture<LockGrant> cancelled = lock.acquireAsync();
            CompletableFuture<Boolean> task =
                    lock.runAsync(grant -> CompletableFuture.completedFuture(grant.isHeld()));
            cancelled.cancel(false);
            onLoop(() -> server.strangerUnlocks("k"));
            assertThatThrownBy(cancelled::get).isInstanceOf(CancellationException.class);
            assertThat(task.get()).isTrue();
            assertThat(onLoop(() -> server.isHeld("k"))).isFalse();
        } finally {
            failsAt = null;
            request.close();
        }
    }
}
