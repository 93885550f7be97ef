package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Sets of locks, reservations, latches, and what is known of a lock. */
class KindsTest extends SimulatedClient {
    private static final Duration MOMENT = ROUND_TRIP.multipliedBy(20);
    private static final Duration HOUR = Duration.ofHours(1);

    @BeforeEach
    void start() {
        openSession();
    }

    private LockGrant granted(DistributedLock from, AcquireOptions options) {
        var future = from.acquireAsync(options);
        loop.advance(MOMENT);
        return valueOf(future);
    }

    @Test
    void aSetIsOneLockWithSeveralNames() throws Exception {
        DistributedLock set = client.lockSet("b", "a", "b");
        thread.run(set::lock);
        assertThat(thread.call(() -> client.lockSet("a", "b").holdCount())).isEqualTo(1);
        assertThat(thread.call(() -> client.lock("b").tryAcquire(Duration.ZERO))).isEmpty();
        thread.run(set::unlock);
        LockGrant grant = thread.call(() -> set.acquire());
        assertThat(grant.lockName()).isEqualTo(set.name()).isEqualTo("a, b");
        assertThat(grant.lockNames()).isEqualTo(set.names()).containsExactly("a", "b");
        thread.run(grant::release);
        assertThat(server.isHeld("a")).isFalse();
        assertThat(server.isHeld("b")).isFalse();
        assertThatIllegalArgumentException().isThrownBy(client::lockSet);
    }

    @Test
    void aWaitWithoutATimeLimitSaysSo() throws Exception {
        thread.run(lock::lock);
        thread.run(lock::unlock);
        assertThat(thread.call(() -> lock.tryLock(HOUR, AcquireOptions.defaults()))).isTrue();
        assertThat(cluster.received(Request.Acquire.class))
                .extracting(acquire -> acquire.lock().terms().isUntimed())
                .endsWith(true, false);
    }

    @Test
    void aDeadlockIsRefusedWithWhatTheClusterSaysOfIt() throws Exception {
        cluster.answers(
                Request.Acquire.class, new Response.Refused(ErrorCode.DEADLOCK, "b is held by c"));
        assertThatThrownBy(() -> thread.run(lock::lock))
                .hasCauseInstanceOf(LockRefusedException.class)
                .hasMessageContaining("b is held by c")
                .extracting(thrown -> ((LockRefusedException) thrown.getCause()).code())
                .isEqualTo(RefusalCode.DEADLOCK);
    }

    @Test
    void grantsOfOneOwnerAreKnownAsSuch() throws Exception {
        AcquireOptions request = AcquireOptions.defaults().owner("request-1");
        LockGrant first = granted(lock, request);
        LockGrant second = granted(client.lock("other"), request);
        assertThat(List.of(first, second)).allMatch(LockGrant::isHeld);
        assertThat(cluster.received(Request.Acquire.class).stream().skip(1))
                .extracting(acquire -> acquire.lock().owner())
                .hasSize(2)
                .allMatch(owner -> owner < 0)
                .containsOnly(request.values.owner);
        assertThatIllegalArgumentException().isThrownBy(() -> lock.lockWith(request));
        CompletableFuture<LockGrant> again = lock.acquireAsync(request);
        loop.advance(Duration.ofSeconds(20));
        assertThat(failureOf(again))
                .isInstanceOf(LockRefusedException.class)
                .extracting(thrown -> ((LockRefusedException) thrown).code())
                .isEqualTo(RefusalCode.ALREADY_HELD);
    }

    @Test
    void aDetachedHoldIsTakenUpOnceByWhoeverHasItsText() throws Exception {
        LockGrant checkOut = granted(lock, AcquireOptions.defaults());
        assertThatIllegalArgumentException().isThrownBy(() -> checkOut.detach(Duration.ZERO));
        DetachedHold detached = thread.call(() -> checkOut.detach(HOUR));
        assertThat(checkOut.isHeld()).isFalse();
        assertThat(server.isHeld("k")).isTrue();
        String text = detached.toText();
        assertThat(detached.toString()).doesNotContain(text.split(":")[1]);
        RaftLockClient other = newClient(2);
        DetachedHold same = DetachedHold.parse(text);
        assertThat(same).isEqualTo(detached).hasSameHashCodeAs(detached);
        LockGrant checkIn = thread.call(() -> other.takeUp(same)).orElseThrow();
        assertThat(checkIn.token()).isGreaterThan(checkOut.token());
        assertThat(thread.call(() -> other.takeUp(same))).isEmpty();
        thread.run(checkIn::release);
        assertThat(server.isHeld("k")).isFalse();
        assertThatThrownBy(() -> thread.run(() -> checkOut.detach(HOUR)))
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        assertThatIllegalArgumentException().isThrownBy(() -> DetachedHold.parse("1:2:k"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DetachedHold.parse("x:0123456789abcdef:k"));
    }

    @Test
    void whatTheClusterDoesNotDetachIsReleased() throws Exception {
        LockGrant grant = granted(lock, AcquireOptions.defaults());
        cluster.answers(
                Request.DetachHold.class,
                new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, "too old"));
        assertThatThrownBy(() -> thread.run(() -> grant.detach(HOUR)))
                .hasCauseInstanceOf(LockRefusedException.class);
        loop.advance(MOMENT);
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void aShortestHoldIsForSingleLocks() {
        AcquireOptions job = AcquireOptions.defaults().minHold(Duration.ofMillis(500));
        valueOf(lock.acquireAsync(job).thenApply(LockGrant::lockName), "k");
        assertThat(cluster.received(Request.Acquire.class))
                .last()
                .matches(acquire -> acquire.lock().terms().minHoldMillis() == 500);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.semaphore("s", 2).acquireAsync(1, job));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.lockSet("a", "b").acquireAsync(job));
        assertThatIllegalArgumentException().isThrownBy(() -> job.maxHold(Duration.ofMillis(499)));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () ->
                                AcquireOptions.defaults()
                                        .maxHold(Duration.ofMillis(499))
                                        .minHold(Duration.ofMillis(500)));
    }

    private <T> void valueOf(CompletableFuture<T> future, T expected) {
        loop.advance(MOMENT);
        assertThat(valueOf(future)).isEqualTo(expected);
    }

    @Test
    void aLatchOpensForAllWhenItIsCountedDown() throws Exception {
        DistributedLatch latch = client.latch("ready", 2);
        assertThat(thread.call(() -> latch.await(MOMENT))).isFalse();
        assertThat(thread.call(() -> latch.countDown())).isEqualTo(1);
        assertThat(thread.call(latch::remaining)).isEqualTo(1);
        assertThat(thread.call(() -> latch.countDown(5))).isZero();
        thread.call(
                () -> {
                    latch.await();
                    return true;
                });
        assertThat(thread.call(() -> newClient(2).latch("ready", 2).await(MOMENT))).isTrue();
        assertThatIllegalArgumentException().isThrownBy(() -> latch.countDown(0));
        assertThatIllegalArgumentException().isThrownBy(() -> client.latch("ready", 0));
    }

    @Test
    void whoWaitsForALatchGoesOnWhenTheSessionIsLost() throws Exception {
        DistributedLatch latch = client.latch("ready", 1);
        try (Caller other = new Caller(loop)) {
            FutureTask<Boolean> timed = thread.start(() -> latch.await(HOUR));
            FutureTask<Boolean> untimed =
                    other.start(
                            () -> {
                                latch.await();
                                return true;
                            });
            loop.advance(MOMENT);
            server.expire(client.sessionId().orElseThrow());
            for (int i = 0; i < 3; i++) {
                loop.advance(MOMENT);
                thread.settle();
                other.settle();
            }
            assertThat(timed).isNotDone();
            assertThat(untimed).isNotDone();
            try (Caller counting = new Caller(loop)) {
                assertThat(counting.call(() -> latch.countDown())).isZero();
            }
            assertThat(thread.finish(timed)).isTrue();
            assertThat(other.finish(untimed)).isTrue();
        }
    }

    @Test
    void aTimedWaitForALatchEndsInTimeWhateverBecomesOfTheSession() throws Exception {
        DistributedLatch latch = client.latch("ready", 1);
        FutureTask<Boolean> waiting = thread.start(() -> latch.await(HOUR));
        loop.advance(HOUR.dividedBy(2));
        server.expire(client.sessionId().orElseThrow());
        loop.advance(MOMENT);
        thread.settle();
        loop.advance(HOUR.dividedBy(2));
        assertThat(thread.finish(waiting)).isFalse();
        assertThat(loop.nanoTime()).isLessThan(HOUR.plusMinutes(1).toNanos());
    }

    @Test
    void aSemaphoreIsResizedForAll() throws Exception {
        DistributedSemaphore one = client.semaphore("s", 1);
        LockGrant first = thread.call(() -> one.acquire());
        assertThat(thread.call(() -> one.tryAcquire(Duration.ZERO))).isEmpty();
        thread.run(() -> one.resize(2));
        assertThat(thread.call(() -> one.tryAcquire(Duration.ZERO))).isPresent();
        thread.run(first::release);
        assertThatIllegalArgumentException().isThrownBy(() -> one.resize(0));
    }

    @Test
    void aCommandThatNobodyAnswersEndsInTimeWithWhatIsKnown() throws Exception {
        DistributedLatch latch = client.latch("ready", 2);
        cluster.requestArrives = request -> !(request instanceof Request.CountDown);
        FutureTask<Integer> counting = thread.start(() -> latch.countDown());
        loop.advance(Duration.ofSeconds(5));
        assertThatThrownBy(() -> thread.finishNow(counting))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("ready");
    }

    @Test
    void allWhoHoldALockOrWaitForItAreNamed() throws Exception {
        AcquireOptions options =
                AcquireOptions.defaults().metadata("nightly").maxHold(Duration.ofMinutes(1));
        LockGrant grant = granted(lock, options);
        var unused = newClient(2).lock("k").acquireAsync();
        loop.advance(MOMENT);
        LockDetails details = thread.call(() -> client.details("k")).orElseThrow();
        assertThat(details.name()).isEqualTo("k");
        assertThat(details.permits()).isEqualTo(1);
        LockUser holder = details.holders().get(0);
        assertThat(holder.token()).contains(grant.token());
        assertThat(holder.session()).isEqualTo(client.sessionId());
        assertThat(holder.metadata()).isEqualTo("nightly");
        assertThat(holder.heldFor()).isPresent();
        assertThat(holder.left().orElseThrow()).isLessThan(Duration.ofMinutes(1));
        assertThat(details.waiters())
                .extracting(LockUser::token, LockUser::heldFor, LockUser::left)
                .containsExactly(tuple(Optional.empty(), Optional.empty(), Optional.empty()));
        assertThat(thread.call(() -> client.details("free"))).isEmpty();
        assertThat(List.of(details.holderCount(), details.waiterCount())).containsOnly(1);
    }
}
