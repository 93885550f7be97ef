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
        try (Caller caller = new Caller(loop)) {
            caller.run(set::lock);
            assertThat(caller.call(() -> client.lockSet("a", "b").holdCount())).isEqualTo(1);
            assertThat(caller.call(() -> client.lock("b").tryAcquire(Duration.ZERO))).isEmpty();
            caller.run(set::unlock);
            LockGrant grant = caller.call(() -> set.acquire());
            assertThat(grant.lockName()).isEqualTo(set.name()).isEqualTo("a, b");
            assertThat(grant.lockNames()).isEqualTo(set.names()).containsExactly("a", "b");
            caller.run(grant::release);
        }
        assertThat(server.isHeld("a")).isFalse();
        assertThat(server.isHeld("b")).isFalse();
        assertThatIllegalArgumentException().isThrownBy(client::lockSet);
    }

    @Test
    void aWaitWithoutATimeLimitSaysSo() throws Exception {
        try (Caller caller = new Caller(loop)) {
            caller.run(lock::lock);
            caller.run(lock::unlock);
            assertThat(caller.call(() -> lock.tryLock(HOUR, AcquireOptions.defaults()))).isTrue();
        }
        assertThat(cluster.received(Request.Acquire.class))
                .extracting(acquire -> acquire.lock().terms().isUntimed())
                .endsWith(true, false);
    }

    @Test
    void aDeadlockIsRefusedWithWhatTheClusterSaysOfIt() throws Exception {
        cluster.answersInstead =
                request ->
                        request instanceof Request.Acquire
                                ? new Response.Refused(ErrorCode.DEADLOCK, "b is held by c")
                                : null;
        try (Caller caller = new Caller(loop)) {
            assertThatThrownBy(() -> caller.run(lock::lock))
                    .hasCauseInstanceOf(LockRefusedException.class)
                    .hasMessageContaining("b is held by c")
                    .extracting(thrown -> ((LockRefusedException) thrown.getCause()).code())
                    .isEqualTo(RefusalCode.DEADLOCK);
        }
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
        try (Caller caller = new Caller(loop)) {
            DetachedHold detached = caller.call(() -> checkOut.detach(HOUR));
            assertThat(checkOut.isHeld()).isFalse();
            assertThat(server.isHeld("k")).isTrue();
            String text = detached.toText();
            assertThat(detached.toString()).doesNotContain(text.split(":")[1]);
            RaftLockClient other = newClient(2);
            DetachedHold same = DetachedHold.parse(text);
            assertThat(same).isEqualTo(detached).hasSameHashCodeAs(detached);
            LockGrant checkIn = caller.call(() -> other.takeUp(same)).orElseThrow();
            assertThat(checkIn.token()).isGreaterThan(checkOut.token());
            assertThat(caller.call(() -> other.takeUp(same))).isEmpty();
            caller.run(checkIn::release);
            assertThat(server.isHeld("k")).isFalse();
            assertThatThrownBy(() -> caller.run(() -> checkOut.detach(HOUR)))
                    .hasCauseInstanceOf(IllegalMonitorStateException.class);
        }
        assertThatIllegalArgumentException().isThrownBy(() -> DetachedHold.parse("1:2:k"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DetachedHold.parse("x:0123456789abcdef:k"));
    }

    @Test
    void whatTheClusterDoesNotDetachIsReleased() throws Exception {
        LockGrant grant = granted(lock, AcquireOptions.defaults());
        cluster.answersInstead =
                request ->
                        request instanceof Request.DetachHold
                                ? new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, "too old")
                                : null;
        try (Caller caller = new Caller(loop)) {
            assertThatThrownBy(() -> caller.run(() -> grant.detach(HOUR)))
                    .hasCauseInstanceOf(LockRefusedException.class);
        }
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
        try (Caller caller = new Caller(loop)) {
            assertThat(caller.call(() -> latch.await(MOMENT))).isFalse();
            assertThat(caller.call(() -> latch.countDown())).isEqualTo(1);
            assertThat(caller.call(latch::remaining)).isEqualTo(1);
            assertThat(caller.call(() -> latch.countDown(5))).isZero();
            caller.call(
                    () -> {
                        latch.await();
                        return true;
                    });
            assertThat(caller.call(() -> newClient(2).latch("ready", 2).await(MOMENT))).isTrue();
        }
        assertThatIllegalArgumentException().isThrownBy(() -> latch.countDown(0));
        assertThatIllegalArgumentException().isThrownBy(() -> client.latch("ready", 0));
    }

    @Test
    void whoWaitsForALatchGoesOnWhenTheSessionIsLost() throws Exception {
        DistributedLatch latch = client.latch("ready", 1);
        try (Caller caller = new Caller(loop);
                Caller other = new Caller(loop)) {
            FutureTask<Boolean> timed = caller.start(() -> latch.await(HOUR));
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
                caller.settle();
                other.settle();
            }
            assertThat(timed).isNotDone();
            assertThat(untimed).isNotDone();
            try (Caller counting = new Caller(loop)) {
                assertThat(counting.call(() -> latch.countDown())).isZero();
            }
            assertThat(caller.finish(timed)).isTrue();
            assertThat(other.finish(untimed)).isTrue();
        }
    }

    @Test
    void aTimedWaitForALatchEndsInTimeWhateverBecomesOfTheSession() throws Exception {
        DistributedLatch latch = client.latch("ready", 1);
        try (Caller caller = new Caller(loop)) {
            FutureTask<Boolean> waiting = caller.start(() -> latch.await(HOUR));
            loop.advance(HOUR.dividedBy(2));
            server.expire(client.sessionId().orElseThrow());
            loop.advance(MOMENT);
            caller.settle();
            loop.advance(HOUR.dividedBy(2));
            assertThat(caller.finish(waiting)).isFalse();
            assertThat(loop.nanoTime()).isLessThan(HOUR.plusMinutes(1).toNanos());
        }
    }

    @Test
    void aSemaphoreIsResizedForAll() throws Exception {
        DistributedSemaphore one = client.semaphore("s", 1);
        try (Caller caller = new Caller(loop)) {
            LockGrant first = caller.call(() -> one.acquire());
            assertThat(caller.call(() -> one.tryAcquire(Duration.ZERO))).isEmpty();
            caller.run(() -> one.resize(2));
            assertThat(caller.call(() -> one.tryAcquire(Duration.ZERO))).isPresent();
            caller.run(first::release);
        }
        assertThatIllegalArgumentException().isThrownBy(() -> one.resize(0));
    }

    @Test
    void aCommandThatNobodyAnswersEndsInTimeWithWhatIsKnown() throws Exception {
        DistributedLatch latch = client.latch("ready", 2);
        try (Caller caller = new Caller(loop)) {
            cluster.requestArrives = request -> !(request instanceof Request.CountDown);
            FutureTask<Integer> counting = caller.start(() -> latch.countDown());
            loop.advance(Duration.ofSeconds(5));
            assertThatThrownBy(() -> caller.finishNow(counting))
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("ready");
        }
    }

    @Test
    void allWhoHoldALockOrWaitForItAreNamed() throws Exception {
        AcquireOptions options =
                AcquireOptions.defaults().metadata("nightly").maxHold(Duration.ofMinutes(1));
        LockGrant grant = granted(lock, options);
        var unused = newClient(2).lock("k").acquireAsync();
        loop.advance(MOMENT);
        try (Caller caller = new Caller(loop)) {
            LockDetails details = caller.call(() -> client.details("k")).orElseThrow();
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
            assertThat(caller.call(() -> client.details("free"))).isEmpty();
            assertThat(List.of(details.holderCount(), details.waiterCount())).containsOnly(1);
        }
    }
}
