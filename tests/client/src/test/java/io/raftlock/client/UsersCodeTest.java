package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;
import io.raftlock.server.Stopwatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Users' code that blocks, throws or calls back: nobody else waits for it. */
class UsersCodeTest extends ThreadedClient {
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final int BLOCKING = 12;

    private final CountDownLatch unblock = new CountDownLatch(1);

    @Override
    RaftLockClient.Builder builder() {
        return super.builder().sessionTtl(TTL);
    }

    @AfterEach
    void unblock() {
        unblock.countDown();
    }

    /** Progress is always told on the client's own threads, and never by this one. */
    private void blockCallbackThreads() throws Exception {
        onLoop(() -> server.strangerLocks("taken"));
        CountDownLatch blocked = new CountDownLatch(BLOCKING);
        AcquireOptions blocking =
                AcquireOptions.defaults()
                        .onProgress(
                                place -> {
                                    blocked.countDown();
                                    block();
                                });
        for (int at = 0; at < BLOCKING; at++) {
            client.lock("taken").acquireAsync(blocking);
        }
        blocked.await();
    }

    private void block() {
        Patience.await(unblock);
    }

    @Test
    void callbacksThatBlockOrCallBackHurtNobody() throws Exception {
        AtomicInteger told = new AtomicInteger();
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        told.incrementAndGet();
                        block();
                    }
                });
        CompletableFuture<Optional<FencingToken>> calledBack =
                lock.acquireAsync()
                        .thenApply(
                                grant -> {
                                    grant.release();
                                    lock.lock();
                                    FencingToken token = lock.fencingToken();
                                    lock.unlock();
                                    return Optional.of(token);
                                });
        assertThat(calledBack.get()).isPresent();
        onLoop(() -> server.expire(client.sessionId().orElseThrow()));
        while (told.get() == 0) {
            Thread.onSpinWait();
        }
        for (int at = 0; at < 100; at++) {
            lock.acquireAsync().get().releaseAsync().get();
        }
    }

    @Test
    void callbacksThatWaitForOtherCallbacksAllGetTheirLocks() throws Exception {
        int many = 1_500;
        CountDownLatch entered = new CountDownLatch(many);
        // Else a grant that is there already would have this thread run its callback.
        onLoop(() -> cluster.requestWaits = Request.Acquire.class::isInstance);
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int at = 0; at < many; at++) {
            DistributedLock second = client.lock("second/" + at);
            all.add(
                    client.lock("first/" + at)
                            .acquireAsync()
                            .thenAccept(
                                    grant -> {
                                        entered.countDown();
                                        Patience.await(entered);
                                        second.acquireAsync().join().release();
                                        grant.release();
                                    }));
        }
        onLoop(
                () -> {
                    cluster.requestWaits = request -> false;
                    cluster.letRequestsGo();
                });
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .get(Patience.SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void aCallbackMayWaitForALockThoughItsExecutorHasNoOtherThread() throws Exception {
        ExecutorService only = Executors.newSingleThreadExecutor();
        RaftLockClient other =
                super.builder()
                        .endpoints(cluster.endpoints())
                        .callbackExecutor(only)
                        .build(TestPlatform.of(new Unending(loop), cluster, 2));
        onLoop(() -> cluster.requestWaits = Request.Acquire.class::isInstance);
        CompletableFuture<Void> both =
                other.lock("first")
                        .acquireAsync()
                        .thenAccept(
                                first -> {
                                    other.lock("second").acquireAsync().join().release();
                                    first.release();
                                });
        onLoop(cluster::letRequestsGo);
        both.get(Patience.SECONDS, TimeUnit.SECONDS);
        other.close(Duration.ZERO);
        only.shutdown();
    }

    @Test
    void callbacksOfOneClientThatBlockDoNotDelayGrantsOfAnother() throws Exception {
        RaftLockClient other =
                super.builder()
                        .endpoints(cluster.endpoints())
                        .build(TestPlatform.of(new Unending(loop), cluster, 2));
        blockCallbackThreads();
        for (int at = 0; at < 200; at++) {
            try (Stopwatch watch = new Stopwatch()) {
                other.lock("quick").acquireAsync().get().releaseAsync().get();
                lock.lock();
                lock.unlock();
                assertThat(watch.elapsed()).isLessThan(Duration.ofSeconds(2));
            }
        }
        assertThat(unblock.getCount()).as("they block still").isEqualTo(1);
        other.close(Duration.ZERO);
    }

    @Test
    void tenThousandCompletionsThatThrowOrLockDoNotHoldUpOthers() throws Exception {
        CountDownLatch ran = new CountDownLatch(10_000);
        List<CompletableFuture<LockGrant>> acquires = new ArrayList<>();
        for (int at = 0; at < 10_000; at++) {
            DistributedLock own = client.lock("own/" + at);
            boolean locks = at % 100 == 0;
            if (locks) {
                // The server shares the loop, where one burst can outlast the lease on a busy
                // machine.
                client.lock("pace").acquire().release();
            }
            acquires.add(own.acquireAsync());
            acquires.get(at)
                    .thenAccept(
                            grant -> {
                                ran.countDown();
                                grant.releaseAsync();
                                if (locks) {
                                    own.lock();
                                    own.unlock();
                                }
                                throw new IllegalStateException("thrown by a test");
                            });
        }
        lock.lock();
        lock.unlock();
        for (CompletableFuture<LockGrant> acquire : acquires) {
            acquire.get(Patience.SECONDS, TimeUnit.SECONDS);
        }
        assertThat(ran.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        awaitOnLoop(() -> !server.isHeld("own/9999"));
        assertThat(client.sessionState()).isEqualTo(SessionState.ACTIVE);
    }

    @Test
    void holdsLastWhileTheCommonPoolAndTheCallbackThreadsAreBlocked() throws Exception {
        List<LockGrant> grants = new ArrayList<>();
        for (int at = 0; at < 500; at++) {
            grants.add(client.lock("held/" + at).acquireAsync().get());
        }
        int threads = ForkJoinPool.commonPool().getParallelism();
        CountDownLatch blocked = new CountDownLatch(threads);
        for (int at = 0; at < threads; at++) {
            ForkJoinPool.commonPool()
                    .execute(
                            () -> {
                                blocked.countDown();
                                block();
                            });
        }
        blocked.await();
        blockCallbackThreads();
        int before = onLoop(() -> (int) cluster.count(Request.KeepAlive.class));
        TimeUnit.NANOSECONDS.sleep(TTL.plusMillis(500).toNanos());
        int sent = onLoop(() -> (int) cluster.count(Request.KeepAlive.class)) - before;
        assertThat(grants).allMatch(LockGrant::isHeld);
        assertThat(sent).as("keep-alives, seven are due").isBetween(4, 9);
    }

    @Test
    void waitingOnTheIoThreadIsRefused() throws Exception {
        Throwable thrown =
                onLoop(
                        () -> {
                            try {
                                lock.lock();
                                return new AssertionError("locked");
                            } catch (IllegalStateException expected) {
                                return expected;
                            }
                        });
        assertThat(thrown).hasMessageContaining("I/O thread");
    }

    @Test
    void aReleaseThatIsRefusedOnTheIoThreadCanBeMadeElsewhere() throws Exception {
        LockGrant grant = lock.acquire();
        onLoop(
                () ->
                        assertThatThrownBy(grant::release)
                                .isInstanceOf(IllegalStateException.class)
                                .hasMessageContaining("I/O thread"));
        assertThat(grant.isHeld()).isTrue();
        grant.release();
        assertThat(grant.isHeld()).isFalse();
        assertThat(onLoop(() -> server.isHeld("k"))).isFalse();
    }
}
