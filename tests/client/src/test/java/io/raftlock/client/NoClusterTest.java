package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** No node answers: every call ends in its time all the same. */
class NoClusterTest extends SimulatedClient {
    @RegisterExtension final CaughtLog log = new CaughtLog("link.SearchLog", Level.INFO);

    @Test
    void aTryWhileTheClusterIsDownEndsInTime() {
        cluster.killAll();
        CompletableFuture<Optional<LockGrant>> timed = lock.tryAcquireAsync(Duration.ofMillis(500));
        CompletableFuture<Optional<LockGrant>> once = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(Duration.ofMillis(500));
        assertThat(failureOf(timed)).isInstanceOf(ClusterUnavailableException.class);
        assertThat(once).isNotDone();
        loop.advance(Duration.ofMillis(4_500));
        assertThat(failureOf(once))
                .isInstanceOf(ClusterUnavailableException.class)
                .hasMessageContaining("10.0.0.1:1 (refused)")
                .hasMessageContaining("10.0.0.3:3 (refused)");
        assertThat(cluster.count(Request.Acquire.class)).isZero();
    }

    @Test
    void aTryThatABusyClusterPutsOffSaysSo() {
        openSession();
        int searched = cluster.connects.size();
        cluster.answers(Request.Acquire.class, new Response.Refused(ErrorCode.BUSY, "16384 wait"));
        CompletableFuture<Optional<LockGrant>> once = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(Duration.ofSeconds(5));
        assertThat(failureOf(once))
                .isInstanceOf(ClusterUnavailableException.class)
                .hasMessageContaining("within 5 s")
                .hasMessageContaining("10.0.0.1:1 (BUSY 16384 wait)");
        assertThat(cluster.connects).as("the node is not left for that").hasSize(searched);
    }

    @Test
    void whoWaitsWithoutAClusterIsToldInTheLogNowAndThen() {
        cluster.killAll();
        CompletableFuture<LockGrant> waits = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(4));
        assertThat(log.events()).isEmpty();
        loop.advance(Duration.ofSeconds(126));
        assertThat(log.events()).hasSize(3);
        assertThat(log.events().get(0).getFormattedMessage()).contains("10.0.0.3:3 (refused)");
        cluster.restart(1);
        cluster.elect(1);
        loop.advance(Duration.ofSeconds(5));
        assertThat(waits).isCompleted();
        assertThat(log.events().get(3).getFormattedMessage()).startsWith("found the leader after");
    }

    @Test
    void whoWaitsForAClusterThatOpensNoSessionIsToldWhyInTheLog() {
        cluster.putsOff(Request.OpenSession.class);
        lock.acquireAsync();
        loop.advance(Duration.ofSeconds(7));
        assertThat(log.events()).hasSize(1);
        assertThat(log.events().get(0).getFormattedMessage()).contains("(BUSY later)");
        loop.advance(Duration.ofMinutes(2));
        assertThat(log.events()).hasSize(3);
    }

    @Test
    void theLogCountsNoTimeInWhichAnIdleClientHadItsNode() {
        openSession();
        cluster.killAll();
        loop.advance(TTL);
        cluster.restart(0);
        cluster.elect(0);
        loop.advance(Duration.ofSeconds(5));
        log.events().clear();
        loop.advance(Duration.ofHours(2));
        cluster.cutConnections();
        loop.advance(Duration.ofSeconds(5));
        assertThat(log.events()).isEmpty();
    }

    @Test
    void aTimedTryOfAThreadEndsInItsTimeWithNothing() throws Exception {
        openSession();
        cluster.killAll();
        loop.advance(ROUND_TRIP);
        assertEndsAfter(
                Duration.ofMillis(500),
                thread,
                () -> lock.tryLock(500, TimeUnit.MILLISECONDS),
                false);
        assertEndsAfter(
                Duration.ofMillis(500),
                thread,
                () -> lock.tryAcquire(Duration.ofMillis(500)),
                Optional.empty());
        assertThat(cluster.count(Request.Acquire.class)).isOne();
    }

    private <T> void assertEndsAfter(Duration time, Caller thread, Callable<T> call, T result)
            throws Exception {
        FutureTask<T> running = startedAndHeldUp(time, thread, call);
        assertThat(thread.finishNow(running)).isEqualTo(result);
    }

    private <T> FutureTask<T> startedAndHeldUp(Duration time, Caller thread, Callable<T> call)
            throws Exception {
        FutureTask<T> running = thread.start(call);
        loop.advance(time.minusNanos(1));
        thread.settle();
        assertThat(running.isDone()).isFalse();
        loop.advance(Duration.ofNanos(1));
        return running;
    }

    @Test
    void aTryThatDoesNotWaitEndsWithTheRequestTimeoutAndSaysWhy() throws Exception {
        cluster.killAll();
        List<Callable<?>> tries =
                List.of(
                        () -> lock.tryLock(),
                        () -> lock.tryLock(0, TimeUnit.SECONDS),
                        () -> lock.tryLock(-1, TimeUnit.SECONDS),
                        () -> lock.tryAcquire(Duration.ZERO));
        for (Callable<?> each : tries) {
            FutureTask<?> call = startedAndHeldUp(Duration.ofSeconds(5), thread, each);
            assertThatThrownBy(() -> thread.finishNow(call))
                    .hasCauseInstanceOf(ClusterUnavailableException.class);
        }
    }

    @Test
    void whatWaitsForTheClusterEndsWhenTheClientIsClosed() throws Exception {
        cluster.killAll();
        List<Callable<?>> waits =
                List.of(
                        Executors.callable(lock::lock),
                        () -> {
                            lock.lockInterruptibly();
                            return null;
                        },
                        () -> lock.acquire(),
                        () -> lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS));
        List<Caller> threads = new ArrayList<>();
        List<FutureTask<?>> calls = new ArrayList<>();
        for (Callable<?> each : waits) {
            Caller thread = new Caller(loop);
            threads.add(thread);
            calls.add(thread.start(each));
        }
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(TTL.multipliedBy(10));
        assertThat(calls).noneMatch(FutureTask::isDone);
        close(client);
        for (int at = 0; at < calls.size(); at++) {
            threads.get(at).settle();
            assertThat(calls.get(at).isDone()).isTrue();
            assertThatThrownBy(calls.get(at)::get)
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("closed");
            threads.get(at).close();
        }
        assertThat(failureOf(future)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aHolderThatLosesTheClusterIsReleasedFromEveryCallWithinItsLease() {
        LockGrant grant = grant();
        LockGrant released = grant(client.lock("other"));
        CompletableFuture<LockGrant> waits = lock.acquireAsync();
        loop.advance(ROUND_TRIP);
        cluster.killAll();
        CompletableFuture<Void> release = released.releaseAsync();
        loop.advance(TTL);
        assertThat(failureOf(release)).isInstanceOf(LockLostException.class);
        assertThat(failureOf(waits)).isInstanceOf(SessionExpiredException.class);
        assertThat(grant.lost().toCompletableFuture())
                .isCompletedWithValue(LossReason.LEASE_RAN_OUT);
    }
}
