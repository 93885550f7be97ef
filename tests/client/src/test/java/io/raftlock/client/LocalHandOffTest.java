package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Callers of one client that queue locally for a cached lock. */
class LocalHandOffTest extends CachingClient {
    private static final int TURNS = 3;
    private static final Duration TIME = Duration.ofSeconds(2);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final AcquireOptions LOCALLY =
            AcquireOptions.defaults().localHandOff(TURNS, TIME);

    @RegisterExtension final CaughtLog log = new CaughtLog("session.LongWaits", Level.WARN);

    @Override
    RaftLockClient.Builder builder() {
        return super.builder().cacheFor(CACHE_TIME).localHandOff(TURNS, TIME);
    }

    private List<CompletableFuture<LockGrant>> queue(int callers) {
        List<CompletableFuture<LockGrant>> queue =
                Stream.generate(() -> lock.acquireAsync()).limit(callers).toList();
        loop.advance(SHORT);
        return new ArrayList<>(queue);
    }

    /** Passes the lock along the queue while time stands still, and returns the tokens. */
    private List<Long> passOn(List<CompletableFuture<LockGrant>> queue) {
        List<Long> tokens = new ArrayList<>();
        while (!queue.isEmpty() && queue.get(0).isDone()) {
            LockGrant grant = valueOf(queue.remove(0));
            assertThat(queue.stream().limit(10)).noneMatch(CompletableFuture::isDone);
            tokens.add(grant.token().value());
            CompletableFuture<Void> _ = grant.releaseAsync();
            loop.settle();
        }
        return tokens;
    }

    private long proxies() {
        return cluster.received(Request.Acquire.class).stream()
                .filter(acquire -> !acquire.extras().isEmpty())
                .count();
    }

    @Test
    void withoutAnotherClientTheLockPassesInOrderAndWithoutLimit() {
        var queue = queue(100);
        assertThat(passOn(queue)).hasSize(100).isSorted().doesNotHaveDuplicates();
        assertThat(proxies()).isOne();
        assertThat(isWithClient()).isTrue();
        release(take());
    }

    @Test
    void aCallerThatReleasesAndAsksAgainGoesToTheBack() {
        LockGrant first = grant();
        var queue = queue(1);
        CompletableFuture<Void> _ = first.releaseAsync();
        queue.add(lock.acquireAsync());
        loop.settle();
        assertThat(passOn(queue)).hasSize(2);
    }

    @Test
    void anotherClientIsPassedOverOnlySoOften() {
        var queue = queue(10);
        server.strangerLocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(passOn(queue)).hasSize(1 + TURNS);
        loop.advance(SHORT);
        assertThat(isWithClient()).isFalse();
        assertThat(server.waiters("k")).as("one for all callers").isOne();
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(passOn(queue)).hasSize(10 - 1 - TURNS);
    }

    @Test
    void anotherClientIsPassedOverOnlySoLongThoughItsRecallIsRepeated() {
        var queue = queue(3);
        cluster.responseArrives = (response, push) -> !push;
        server.strangerLocks("k");
        loop.advance(PERIOD.multipliedBy(2).plus(ROUND_TRIP));
        assertThat(passOn(queue)).hasSize(1);
        loop.advance(ROUND_TRIP);
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void aGrantWhileOthersWaitIsPassedOnWithinTheLimit() {
        server.strangerLocks("k");
        var queue = queue(10);
        server.strangerLocks("k");
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP);
        List<Long> tokens = passOn(queue);
        assertThat(tokens).hasSize(1 + TURNS).isSorted();
        loop.advance(ROUND_TRIP);
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(passOn(queue).get(0)).isGreaterThan(tokens.get(TURNS));
    }

    @Test
    void aRecalledLockGoesBackAsSoonAsNobodyWaitsForItHere() {
        var queue = queue(2);
        server.strangerLocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(passOn(queue)).hasSize(2);
        loop.advance(ROUND_TRIP);
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void aForcedReleaseEndsHandOffsAtOnce() {
        var queue = queue(3);
        server.strangerLocks("k");
        server.forceRelease("k", Duration.ofSeconds(5), "");
        loop.advance(ROUND_TRIP);
        assertThat(passOn(queue)).hasSize(1);
    }

    @Test
    void aSuspectSessionHandsNothingOff() {
        var queue = queue(3);
        cluster.fallSilent();
        loop.advance(TTL.dividedBy(3));
        assertThat(passOn(queue)).hasSize(1);
        cluster.speakAgain();
        loop.advance(PERIOD);
        assertThat(passOn(queue)).hasSize(2);
    }

    @Test
    void handOffsWaitForTheNextTokens() {
        cluster.spareTokens = 2;
        var queue = queue(20);
        List<Long> tokens = new ArrayList<>();
        for (int round = 0; round < 20; round++) {
            tokens.addAll(passOn(queue));
            loop.advance(ROUND_TRIP);
        }
        assertThat(tokens).hasSize(20).isSorted().doesNotHaveDuplicates();
        assertThat(proxies()).isOne();
    }

    @Test
    void aLocalWaiterKeepsItsTimeoutAndKnowsThatTheLockIsTaken() {
        grant();
        var tried = lock.tryAcquireAsync(SHORT, AcquireOptions.defaults().failIfUnavailable());
        assertThat(timeUntilDone(tried, TTL)).isEqualTo(SHORT);
        assertThat(valueOf(tried)).isEmpty();
    }

    @Test
    void aShortTryGetsAFreeLock() {
        grant(client.lock("other"));
        assertThat(soon(lock.tryAcquireAsync(Duration.ofNanos(1)))).isPresent();
    }

    @Test
    void aTryNeitherOvertakesTheQueueNorDisturbsIt() {
        var queue = queue(3);
        CompletableFuture<Void> _ = valueOf(queue.remove(0)).releaseAsync();
        var tried = lock.tryAcquireAsync(Duration.ZERO);
        loop.settle();
        assertThat(valueOf(tried)).isEmpty();
        assertThat(passOn(queue)).hasSize(2);
    }

    @Test
    void theQueueKeepsItsPlaceWhenItsFirstCallerGivesUp() {
        server.strangerLocks("k");
        var first = lock.tryAcquireAsync(TIME);
        var queue = queue(1);
        server.strangerLocks("k");
        loop.advance(TIME);
        assertThat(valueOf(first)).isEmpty();
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(passOn(queue)).hasSize(1);
    }

    @Test
    void theQueueLeavesNothingWhenItsLastCallerGivesUp() {
        server.strangerLocks("k");
        queue(3).forEach(call -> call.cancel(false));
        loop.advance(ROUND_TRIP);
        server.strangerUnlocks("k");
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void aDeadlockWithALockThatWasHandedOffIsFound() throws Exception {
        DistributedLock other = client.lock("other");
        LockGrant first = grant();
        FutureTask<Void> handed = thread.begin(lock::lock);
        loop.advance(ROUND_TRIP);
        release(first);
        thread.finish(handed);
        try (Caller second = new Caller(loop)) {
            second.run(other::lock);
            FutureTask<Void> waits = second.begin(lock::lock);
            loop.advance(SHORT);
            assertThat(server.waiters("k")).as("it holds another lock").isOne();
            assertThatThrownBy(() -> thread.run(other::lock))
                    .cause()
                    .satisfies(refusedWith(RefusalCode.DEADLOCK));
            thread.run(lock::unlock);
            second.finish(waits);
        }
    }

    @Test
    void acquiresThatTheClusterMustKnowOfGetTheirTurn() {
        var queue = queue(20);
        List<Integer> places = new ArrayList<>();
        List<CompletableFuture<LockGrant>> others =
                Stream.of(
                                LOCALLY.maxHold(TTL),
                                LOCALLY.metadata("other"),
                                LOCALLY.onProgress(place -> places.add(1)),
                                LOCALLY.localHandOff(0, Duration.ZERO))
                        .map(lock::acquireAsync)
                        .toList();
        others.forEach(other -> other.thenAccept(LockGrant::releaseAsync));
        int served = 0;
        for (int round = 0; round < 2; round++) {
            loop.advance(ROUND_TRIP);
            served += passOn(queue).size();
        }
        loop.advance(SHORT);
        assertThat(served).isLessThanOrEqualTo(2 + TURNS);
        assertThat(others).allMatch(CompletableFuture::isDone);
        assertThat(places).hasSize(1);
        assertThat(passOn(queue)).hasSize(20 - served);
    }

    @Test
    void aLockCachedForAnotherAcquireGoesToTheQueueThatWaitsInTheCluster() {
        openSession();
        soon(take(UNCACHED).releaseAsync());
        var plain = lock.acquireAsync(LOCALLY.localHandOff(0, Duration.ZERO));
        loop.advance(ROUND_TRIP.dividedBy(4));
        var queue = queue(2);
        CompletableFuture<Void> _ = valueOf(plain).releaseAsync();
        loop.advance(SHORT);
        assertThat(passOn(queue)).hasSize(2);
    }

    @Test
    void aHoldThatWasHandedOffCanBeExtendedAndDetached() throws Exception {
        var queue = queue(3);
        release(valueOf(queue.remove(0)));
        LockGrant second = valueOf(queue.remove(0));
        thread.run(() -> second.extend(TTL));
        DetachedHold detached = thread.call(() -> second.detach(TTL));
        loop.advance(SHORT);
        assertThat(queue.get(0)).isNotDone();
        thread.run(() -> client.takeUp(detached).orElseThrow().release());
        assertThat(soon(queue.get(0)).token()).isGreaterThan(second.token());
    }

    @Test
    void localWaitersFailWithTheirSession() {
        var queue = queue(3);
        server.expire(session());
        loop.advance(ROUND_TRIP);
        assertThat(queue.subList(1, 3))
                .allSatisfy(
                        call ->
                                assertThat(failureOf(call))
                                        .isInstanceOf(SessionExpiredException.class));
        assertThat(grant().isHeld()).isTrue();
    }

    @Test
    void closingFailsLocalWaitersAndLeavesNothing() {
        server.strangerLocks("k");
        RaftLockClient closed = newClient(4);
        var queue = List.of(closed.lock("k").acquireAsync(), closed.lock("k").acquireAsync());
        loop.advance(SHORT);
        close(closed);
        assertThat(queue).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(server.waiters("k")).isZero();
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(proxies());
    }

    @Test
    void localWaitersKeepTheirPolicyForOutages() {
        server.strangerLocks("k");
        AcquireOptions refuse = LOCALLY.whenUnavailable(UnavailablePolicy.REFUSE);
        var before = lock.acquireAsync(refuse);
        var queue = queue(1);
        cluster.killAll();
        loop.advance(Duration.ofSeconds(6));
        var during = lock.acquireAsync(refuse);
        loop.settle();
        assertThat(failureOf(before)).isInstanceOf(ClusterUnavailableException.class);
        assertThat(failureOf(during)).isInstanceOf(ClusterUnavailableException.class);
        assertThat(queue.get(0)).isNotDone();
    }

    @Test
    void eachCallerGetsTheRefusalOfTheCluster() {
        Response denied = ScriptedCluster.refused(ErrorCode.DENIED);
        cluster.answersInstead = request -> request instanceof Request.Acquire ? denied : null;
        assertThat(queue(3))
                .allSatisfy(
                        call ->
                                assertThat(failureOf(call))
                                        .satisfies(refusedWith(RefusalCode.DENIED)));
    }

    @Test
    void aLongLocalWaitIsWarnedOf() {
        queue(2);
        loop.advance(Duration.ofSeconds(35));
        assertThat(log.lines())
                .singleElement()
                .asString()
                .matches(".* after 3[0-3] s, in this client's local queue; .*\\(this client\\)");
    }

    @Test
    void metricsCountCallersAndNotTheirProxy() {
        passOn(queue(5));
        assertThat(registry.get("raftlock.client.acquires").timers())
                .map(timer -> timer.count())
                .contains(5L)
                .containsOnly(0L, 5L);
    }

    @Test
    @Tag("slow")
    void aCrowdIsServedUnderOneGrantWhileOthersGiveUp() {
        var queue = queue(50_000);
        List<CompletableFuture<Optional<LockGrant>>> tries =
                Stream.generate(() -> lock.tryAcquireAsync(SHORT)).limit(40_000).toList();
        loop.advance(SHORT.multipliedBy(2));
        assertThat(tries).allMatch(CompletableFuture::isDone);
        queue.forEach(call -> call.thenAccept(LockGrant::releaseAsync));
        loop.advance(TIME);
        assertThat(queue.get(49_999)).isCompleted();
        assertThat(proxies()).isOne();
    }

    @Test
    void limitsThatMakeNoSenseAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LOCALLY.localHandOff(-1, TIME))
                .withMessage("maxTurns of localHandOff must not be negative, but was -1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder().localHandOff(1, Duration.ZERO))
                .withMessage("maxTime of localHandOff must be positive, but was 0 s");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> lock.acquireAsync(LOCALLY.cacheFor(Duration.ZERO)))
                .withMessage("localHandOff works only for cached locks: set cacheFor as well");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> build(builder().cacheFor(Duration.ZERO), 9))
                .withMessageContaining("set cacheFor");
    }
}
