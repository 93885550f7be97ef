package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockLostException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Work that goes on after a locked method has returned, or on another thread. */
class AsyncResultsTest extends LedgerTests {
    @Autowired private Jobs jobs;

    static class Jobs {
        @Async
        @Locked(LOCK)
        @Transactional
        public CompletableFuture<Void> async(Runnable work) {
            work.run();
            return CompletableFuture.completedFuture(null);
        }

        @Async
        @Locked(LOCK)
        public CompletableFuture<?> asyncOf(Supplier<CompletableFuture<?>> work) {
            return work.get();
        }

        @Locked(LOCK)
        public CompletableFuture<?> future(Supplier<CompletableFuture<?>> work) {
            return work.get();
        }

        @Locked(LOCK)
        public void plain(Runnable work) {
            work.run();
        }

        @Locked(LOCK)
        public <T> Stream<T> stream(Stream<T> lazy) {
            return lazy;
        }

        @Locked(LOCK)
        public IntStream numbers(IntStream lazy) {
            return lazy;
        }
    }

    interface Results {
        Callable<String> callable();

        DeferredResult<String> deferred();

        WebAsyncTask<String> task();

        StreamingResponseBody body();

        ResponseEntity<StreamingResponseBody> bodyInEntity();

        SseEmitter emitter();
    }

    @ParameterizedTest
    @ValueSource(strings = {"callable", "deferred", "task", "body", "bodyInEntity"})
    void aResultWhoseWorkWouldRunUnlockedIsRefused(String name) throws Exception {
        Method method = Results.class.getMethod(name);

        assertThatThrownBy(() -> ResultKind.of(method, method.getReturnType()))
                .isInstanceOf(InvalidLockedException.class)
                .hasMessageContaining("would release the lock too early");
    }

    @Test
    void anEmitterIsAccepted() throws Exception {
        assertThat(ResultKind.of(Results.class.getMethod("emitter"), SseEmitter.class))
                .isEqualTo(ResultKind.VALUE);
    }

    @Test
    void aStreamIsReadAndClosedUnderTheLock() {
        AtomicBoolean wasLockedAtClose = new AtomicBoolean();
        Stream<Boolean> lazy =
                Stream.generate(this::isLocked)
                        .limit(2)
                        .onClose(() -> wasLockedAtClose.set(isLocked()));

        Stream<Boolean> result = jobs.stream(lazy);

        assertThat(isLocked()).isFalse();
        assertThat(wasLockedAtClose).isTrue();
        assertThat(result).containsExactly(true, true);
        assertThat(jobs.numbers(IntStream.of(1, 2).filter(n -> isLocked()))).containsExactly(1, 2);
    }

    @Test
    void asyncMethodsTakeTurns() {
        List<CompletableFuture<Void>> calls =
                Stream.generate(() -> jobs.async(this::deposit)).limit(20).toList();

        calls.forEach(call -> assertThat(call).succeedsWithin(BOUND));
        assertThat(balance()).isEqualTo(20);
    }

    @Test
    void anAsyncMethodRunsOnAVirtualThread() {
        AtomicReference<Thread> thread = new AtomicReference<>();

        jobs.async(() -> thread.set(Thread.currentThread())).join();

        assertThat(thread.get().toString()).startsWith("VirtualThread");
    }

    @Test
    void anAsyncMethodThatHasLostItsLockIsRolledBack() {
        CompletableFuture<Void> call =
                jobs.async(
                        () -> {
                            deposit();
                            Lease.current().expire();
                        });

        assertThatThrownBy(call::get).hasRootCauseInstanceOf(LockLostException.class);
        assertThat(balance()).isZero();
    }

    @Test
    void aFutureThatOutlastsTheCallersTransactionKeepsTheLock() {
        CompletableFuture<Void> work = new CompletableFuture<>();
        CompletableFuture<?> result = transactions.execute(status -> jobs.future(() -> work));
        assertThat(isLocked()).isTrue();

        work.complete(null);

        assertThat(result).succeedsWithin(BOUND);
        assertThat(isLocked()).isFalse();
    }

    @Test
    void waitingForANestedAsyncCallThrows() {
        assertDeadlock(jobs.async(() -> jobs.async(this::deposit).join()));
        assertDeadlock(jobs.async(() -> jobs.async(this::deposit).thenRun(() -> {}).join()));
        assertThatThrownBy(() -> jobs.plain(() -> jobs.async(this::deposit).join()))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void returningANestedAsyncCallThrows() {
        assertDeadlock(jobs.asyncOf(() -> jobs.async(this::deposit)));
        assertDeadlock(jobs.asyncOf(() -> jobs.async(this::deposit).thenRun(() -> {})));
    }

    @Test
    void callingAMethodWithTheSameLockFromAnAsyncMethodThrows() {
        assertDeadlock(jobs.async(() -> jobs.plain(this::deposit)));
    }

    @Test
    void aRefusedNestedCallDoesNotRunLater() {
        AtomicReference<CompletableFuture<Void>> nested = new AtomicReference<>();

        assertDeadlock(
                jobs.async(
                        () -> {
                            nested.set(jobs.async(this::deposit));
                            nested.get().join();
                        }));

        assertDeadlock(nested.get());
        assertThat(balance()).isZero();
    }

    @Test
    void aNestedAsyncCallThatNobodyWaitsForRunsAfterItsCaller() {
        AtomicReference<CompletableFuture<Void>> nested = new AtomicReference<>();

        jobs.async(() -> nested.set(jobs.async(this::deposit))).join();

        assertThat(nested.get()).succeedsWithin(BOUND);
        assertThat(balance()).isOne();
    }

    private static void assertDeadlock(CompletableFuture<?> call) {
        assertThat(call)
                .failsWithin(BOUND)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOf(IllegalStateException.class)
                .withMessageContaining("which its caller holds");
    }
}
