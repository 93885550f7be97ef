package io.raftlock.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class CallbackThreadsTest {
    private final Set<Thread> started = ConcurrentHashMap.newKeySet();
    private final CallbackThreads threads =
            new CallbackThreads(
                    task -> {
                        Thread thread = new Thread(task);
                        thread.setDaemon(true);
                        thread.setUncaughtExceptionHandler((died, thrown) -> {});
                        started.add(thread);
                        return thread;
                    });

    @AfterEach
    void stop() {
        threads.shutDown();
    }

    @Test
    void theSpareThreadRunsCallbacksWhenNoThreadCanStart() throws Exception {
        CallbackThreads exhausted =
                new CallbackThreads(
                        task -> {
                            throw new OutOfMemoryError("unable to create native thread");
                        },
                        LossWatcher.SHARED::runOnSpareThread);
        LossWatcher.Watch client =
                () -> {
                    exhausted.resume();
                    return Long.MAX_VALUE;
                };
        LossWatcher.SHARED.add(client);
        try {
            CompletableFuture<String> ranOn = new CompletableFuture<>();
            exhausted.execute(() -> ranOn.complete(Thread.currentThread().getName()));
            assertThat(ranOn.get(Patience.SECONDS, TimeUnit.SECONDS)).isEqualTo("raft-lock-spare");
        } finally {
            LossWatcher.SHARED.remove(client);
        }
    }

    @Test
    void callbacksThatBlockDoNotKeepTheOthersWaiting() throws Exception {
        CountDownLatch unblock = new CountDownLatch(1);
        for (int blocking = 0; blocking < 12; blocking++) {
            threads.execute(() -> Patience.await(unblock));
        }
        CountDownLatch ran = new CountDownLatch(1_000);
        for (int quick = 0; quick < 1_000; quick++) {
            threads.execute(ran::countDown);
        }
        assertThat(ran.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        unblock.countDown();
    }

    @Test
    @Tag("slow")
    void thousandsOfCallbacksMayWaitForTheLast() throws Exception {
        int many = 3_000;
        CountDownLatch ended = new CountDownLatch(many);
        CountDownLatch last = new CountDownLatch(1);
        for (int blocking = 0; blocking < many; blocking++) {
            threads.execute(
                    () -> {
                        Patience.await(last);
                        ended.countDown();
                    });
        }
        threads.execute(last::countDown);
        assertThat(ended.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void theFirstOfABatchMayWaitForTheLast() throws Exception {
        CountDownLatch last = new CountDownLatch(1);

        threads.executeAll(List.of(() -> Patience.await(last), last::countDown));

        assertThat(last.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void shortCallbacksNeedFewThreads() throws Exception {
        CountDownLatch ran = new CountDownLatch(100_000);
        for (int quick = 0; quick < 100_000; quick++) {
            threads.execute(ran::countDown);
        }
        assertThat(ran.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(started).hasSizeLessThan(16);
    }

    @Test
    void callbacksMayWaitForThoseBehindThem() throws Exception {
        List<CountDownLatch> latches =
                Stream.generate(() -> new CountDownLatch(1)).limit(6).toList();
        for (int at = 1; at < latches.size(); at++) {
            CountDownLatch behind = latches.get(at);
            CountDownLatch own = latches.get(at - 1);
            threads.execute(
                    () -> {
                        Patience.await(behind);
                        own.countDown();
                    });
        }
        threads.execute(latches.get(latches.size() - 1)::countDown);
        assertThat(latches.get(0).await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void whatACallbackThrowsDoesNotStopTheOthers() throws Exception {
        CountDownLatch ran = new CountDownLatch(100);
        for (int at = 0; at < 100; at++) {
            threads.execute(
                    () -> {
                        ran.countDown();
                        throw new IllegalStateException("thrown by a test");
                    });
        }
        assertThat(ran.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void theThreadsEndWithTheClientAndWhatComesLaterStillRuns() throws Exception {
        CountDownLatch before = new CountDownLatch(1);
        threads.execute(before::countDown);
        assertThat(before.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        threads.shutDown();
        CountDownLatch after = new CountDownLatch(1);
        threads.execute(after::countDown);
        assertThat(after.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        for (Thread thread : started) {
            thread.join(TimeUnit.SECONDS.toMillis(Patience.SECONDS));
            assertThat(thread.isAlive()).isFalse();
        }
    }
}
