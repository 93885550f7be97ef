package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.internal.base.Revocable;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** What an operator's release does to the work that the client runs under a lock. */
class InterruptedWorkTest extends ThreadedClient {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final Duration AT_ONCE = Duration.ofMillis(Request.ForceRelease.UNTIL_HEARD);

    /** So long that no deadline of the cluster passes the lock on. */
    @Override
    RaftLockClient.Builder builder() {
        return super.builder().sessionTtl(Duration.ofMinutes(5));
    }

    @BeforeEach
    void letForcedReleasesWaitForTheirHolders() throws Exception {
        onLoop(() -> server.apply(new Command.RaiseFormat(Snapshot.ENDINGS_FORMAT)));
    }

    /** Returns at once, and ignores the thread's flag. */
    private void force(String name, Duration grace) {
        loop.execute(() -> server.forceRelease(name, grace, "job hangs"));
    }

    /** Returns when the work under the thread's hold has been told of an operator's release. */
    private void forceAndAwait(DistributedLock held) {
        CompletableFuture<Void> told = new CompletableFuture<>();
        // Stops begin in the order of their registration.
        Runnable end = ((Revocable) held).beginWork(() -> told.complete(null));
        force(held.name(), AT_ONCE);
        // Unlike join, this leaves the flag set while it waits.
        while (!told.isDone()) {
            LockSupport.parkNanos(1_000_000);
        }
        end.run();
    }

    private static void awaitFlag() {
        long start = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(BOUND);
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Returns when the loop has run all timers that are due within the time. */
    private void letPass(long millis) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        loop.execute(
                () ->
                        loop.schedule(
                                () -> passed.complete(null),
                                TimeUnit.MILLISECONDS.toNanos(millis)));
        passed.join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLockPassesOnWhenTheInterruptedBodyHasEnded(boolean isCached) throws Exception {
        CountDownLatch isInterrupted = new CountDownLatch(1);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        Runnable body =
                () -> {
                    force("k", AT_ONCE);
                    awaitFlag();
                    isInterrupted.countDown();
                    mayEnd.join();
                };
        FutureTask<Boolean> job =
                inThread(
                        () -> {
                            if (isCached) {
                                lock.lockWith(AcquireOptions.defaults().cacheFor(BOUND));
                            }
                            assertThatThrownBy(() -> lock.run(body))
                                    .isInstanceOf(LockLostException.class);
                            return Thread.interrupted();
                        });
        assertThat(isInterrupted.await(1, TimeUnit.MINUTES)).isTrue();

        letPass(ProtocolLimits.FORCED_STOP_MILLIS + 200);
        assertThat(onLoop(() -> server.isHeld("k"))).as("held while the body runs").isTrue();

        mayEnd.complete(null);
        assertThat(job.get()).as("the flag is left set").isFalse();
        awaitOnLoop(() -> !server.isHeld("k"));
        assertThat(onLoop(() -> cluster.count(Request.Release.class))).isOne();
    }

    private void endSession() {
        Command end =
                new Command.EndSession(
                        client.sessionId().orElseThrow(), Request.ForceRelease.UNTIL_HEARD);
        loop.execute(() -> server.apply(end));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionThatAnOperatorEndsIsClosedWhenTheInterruptedBodyHasEnded(boolean isCached)
            throws Exception {
        CountDownLatch isInterrupted = new CountDownLatch(1);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        Runnable body =
                () -> {
                    endSession();
                    awaitFlag();
                    isInterrupted.countDown();
                    mayEnd.join();
                };
        FutureTask<Throwable> job =
                inThread(
                        () -> {
                            if (isCached) {
                                lock.lockWith(AcquireOptions.defaults().cacheFor(BOUND));
                            }
                            return catchThrowable(() -> lock.run(body));
                        });

        assertThat(isInterrupted.await(1, TimeUnit.MINUTES)).isTrue();
        letPass(ProtocolLimits.FORCED_STOP_MILLIS + 200);
        assertThat(onLoop(() -> server.isHeld("k"))).as("held while the body runs").isTrue();
        mayEnd.complete(null);

        assertThat(((LockLostException) job.get()).reason()).isEqualTo(LossReason.SESSION_CLOSED);
        awaitOnLoop(() -> !server.isHeld("k"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLockPassesOnWhenTheStageOfAnAsyncTaskHasCompleted(boolean endsSession)
            throws Exception {
        CompletableFuture<LockGrant> granted = new CompletableFuture<>();
        CompletableFuture<Void> stage = new CompletableFuture<>();
        CompletableFuture<Void> result =
                lock.runAsync(
                        grant -> {
                            granted.complete(grant);
                            return stage;
                        });
        LockGrant grant = granted.get(1, TimeUnit.MINUTES);

        if (endsSession) {
            endSession();
        } else {
            force("k", AT_ONCE);
        }
        grant.lost().toCompletableFuture().get(1, TimeUnit.MINUTES);
        letPass(ProtocolLimits.FORCED_STOP_MILLIS + 200);
        assertThat(onLoop(() -> server.isHeld("k"))).as("held while the stage runs").isTrue();
        stage.complete(null);

        assertThat(result).failsWithin(BOUND);
        awaitOnLoop(() -> !server.isHeld("k"));
    }

    @Test
    void aClientThatClosesRightAfterTheLossStillClosesItsEndingSession() throws Exception {
        LockGrant grant = lock.acquire();
        endSession();
        grant.lost().toCompletableFuture().get(1, TimeUnit.MINUTES);

        client.close();

        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void everyFormOfCallIsInterrupted() {
        Callable<Void> hangs =
                () -> {
                    force("k", AT_ONCE);
                    Thread.sleep(BOUND);
                    return null;
                };
        assertThatThrownBy(() -> lock.call(hangs)).isInstanceOf(InterruptedException.class);
        assertThatThrownBy(() -> lock.call(BOUND, hangs)).isInstanceOf(InterruptedException.class);
        assertThatThrownBy(
                        () ->
                                client.semaphore("permits", 2)
                                        .run(
                                                () -> {
                                                    force("permits", AT_ONCE);
                                                    awaitFlag();
                                                }))
                .isInstanceOf(LockLostException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aBodyMayFinishWithinTheGracePeriod() throws Exception {
        String reason =
                lock.call(
                        () -> {
                            force("k", BOUND);
                            return lock.releaseRequested().toCompletableFuture().get();
                        });
        assertThat(reason).isEqualTo("job hangs");
    }

    @Test
    void otherLossesInterruptNobody() {
        Callable<Void> body =
                () -> {
                    onLoop(() -> server.expire(client.sessionId().orElseThrow()));
                    assertThat(lock.lost().toCompletableFuture().get())
                            .isEqualTo(LossReason.SESSION_EXPIRED);
                    Thread.sleep(100);
                    return null;
                };
        assertThatThrownBy(() -> lock.call(body)).isInstanceOf(LockLostException.class);
    }

    @Test
    void anInterruptOfTheApplicationStaysSet() {
        Runnable body =
                () -> {
                    Thread.currentThread().interrupt();
                    forceAndAwait(lock);
                };
        Throwable failure = catchThrowable(() -> lock.run(body));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).isInstanceOf(LockLostException.class);
    }

    @Test
    void aShieldHoldsTheInterruptBack() {
        Runnable body =
                () -> {
                    try (InterruptibleWork.Shield commit = InterruptibleWork.shield()) {
                        forceAndAwait(lock);
                        assertThat(Thread.currentThread().isInterrupted()).isFalse();
                    }
                    awaitFlag();
                    try (InterruptibleWork.Shield commit = InterruptibleWork.shield()) {
                        assertThat(Thread.currentThread().isInterrupted()).isFalse();
                    }
                    assertThat(Thread.currentThread().isInterrupted()).isTrue();
                };
        assertThatThrownBy(() -> lock.run(body)).isInstanceOf(LockLostException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void onlyTheWorkWhoseLockWasTakenClearsItsInterrupt() {
        Runnable outer =
                () -> {
                    client.lock("inner")
                            .run(
                                    () -> {
                                        force("k", AT_ONCE);
                                        awaitFlag();
                                    });
                    assertThat(Thread.currentThread().isInterrupted()).isTrue();
                };
        assertThatThrownBy(() -> lock.run(outer)).isInstanceOf(LockLostException.class);
        assertThat(Thread.interrupted()).isFalse();
    }
}
