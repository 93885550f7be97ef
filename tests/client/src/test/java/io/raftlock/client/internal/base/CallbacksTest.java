package io.raftlock.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.Patience;
import io.raftlock.client.SimulatedLoop;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class CallbacksTest {
    private final SimulatedLoop loop = new SimulatedLoop();

    @Test
    void whatAnExecutorDoesNotTakeRunsOnAThreadOfTheClients() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        assertEachRunsOnce(
                task -> {
                    if (calls.getAndIncrement() == 0) {
                        throw new IllegalStateException("thrown by a test");
                    }
                    task.run();
                });
    }

    /** As a pool does that has put the task into its queue and then gets no thread. */
    @Test
    void whatAnExecutorRunsThoughItThrewRunsOnce() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        assertEachRunsOnce(
                task -> {
                    // What is asked for last runs behind whatever the client does with the others.
                    if (calls.getAndIncrement() < 2) {
                        task.run();
                    }
                    throw new OutOfMemoryError("thrown by a test");
                });
    }

    @Test
    void whatAShutDownExecutorDropsInSilenceRunsAllTheSame() throws Exception {
        ThreadPoolExecutor dropping =
                new ThreadPoolExecutor(
                        1,
                        1,
                        1,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(1),
                        new ThreadPoolExecutor.CallerRunsPolicy());
        dropping.shutdown();
        assertEachRunsOnce(dropping);
    }

    @Test
    void usersCodeNeverRunsOnTheLoopWhateverTheExecutorDoes() throws Exception {
        Callbacks callbacks = new Callbacks(loop, "test", Runnable::run);
        CompletableFuture<Boolean> ranInLoop = new CompletableFuture<>();
        loop.execute(() -> callbacks.run(() -> ranInLoop.complete(loop.inLoop())));
        loop.settle();
        assertThat(ranInLoop.get(Patience.SECONDS, TimeUnit.SECONDS)).isFalse();
        callbacks.shutDown();
    }

    private void assertEachRunsOnce(Executor executor) throws Exception {
        Callbacks callbacks = new Callbacks(loop, "test", executor);
        List<AtomicInteger> runs = List.of(new AtomicInteger(), new AtomicInteger());
        CountDownLatch ran = new CountDownLatch(runs.size());
        loop.execute(
                () ->
                        runs.forEach(
                                each ->
                                        callbacks.run(
                                                () -> {
                                                    each.incrementAndGet();
                                                    ran.countDown();
                                                })));
        loop.settle();
        assertThat(ran.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        CountDownLatch last = new CountDownLatch(1);
        callbacks.run(last::countDown);
        assertThat(last.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(runs).extracting(AtomicInteger::get).containsExactly(1, 1);
        callbacks.shutDown();
    }
}
