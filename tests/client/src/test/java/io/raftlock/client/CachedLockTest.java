package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Locks that stay with their client while nobody else asks for them. */
class CachedLockTest extends CachingClient {
    @ParameterizedTest
    @EnumSource(ToldOnceTest.Way.class)
    void aTakeNeedsNeitherAMessageNorTheLoop(ToldOnceTest.Way way) throws Exception {
        FencingToken first = cache();
        int sent = cluster.sent;
        FutureTask<FencingToken> cycle =
                thread.start(
                        () -> {
                            assertThat(way.take(lock)).isTrue();
                            FencingToken token = lock.fencingToken();
                            lock.unlock();
                            return token;
                        });
        assertThat(cycle.isDone()).isTrue();
        assertThat(cycle.get()).isGreaterThan(first);
        loop.advance(ROUND_TRIP);
        assertThat(cluster.sent).isEqualTo(sent);
    }

    @Test
    void anEarlierGrantHasNoSayInTheNextUse() {
        LockGrant first = grant();
        release(first);
        LockGrant second = take();
        first.close();
        assertThat(first.isHeld()).isFalse();
        assertThat(second.isHeld()).isTrue();
        miss();
    }

    @Test
    void theLockGoesBackItsTimeAfterTheLastRelease() {
        cache();
        loop.advance(CACHE_TIME.dividedBy(2));
        LockGrant longUse = take();
        loop.advance(CACHE_TIME.multipliedBy(2));
        release(longUse);
        loop.advance(CACHE_TIME.dividedBy(2));
        release(take());
        loop.advance(CACHE_TIME.minus(ROUND_TRIP));
        assertThat(isWithClient()).isTrue();
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertFree("after its time");
    }

    @Test
    void theLastUseDecidesHowLongTheLockStays() {
        cache();
        release(take(UNCACHED.cacheFor(Duration.ofSeconds(1))));
        loop.advance(Duration.ofSeconds(1).plus(ROUND_TRIP));
        assertFree("after the shorter time");
        cache();
        soon(take(UNCACHED).releaseAsync());
        assertFree("with the release");
    }

    @Test
    void tokensRiseAndAreRenewedBeforeTheyRunOut() {
        FencingToken last = cache();
        for (int use = 0; use < 20_000; use++) {
            LockGrant grant = take();
            assertThat(grant.token()).isGreaterThan(last);
            last = grant.token();
            release(grant);
            loop.advance(Duration.ofNanos(1_000));
        }
        assertThat(cluster.count(Request.RenewTokens.class)).isEqualTo(5);
        assertThat(grant(newClient(2).lock("k")).token()).isGreaterThan(last);
    }

    private FencingToken useUpTokens() {
        cluster.spareTokens = 1;
        cache();
        cluster.requestWaits = Request.RenewTokens.class::isInstance;
        LockGrant last = take();
        release(last);
        loop.advance(ROUND_TRIP);
        return last.token();
    }

    @Test
    void aTakeWithoutATokenWaitsForTheNextOnes() {
        FencingToken last = useUpTokens();
        miss().cancel(false);
        CompletableFuture<LockGrant> next = miss();
        cluster.letRequestsGo();
        assertThat(soon(next).token()).isGreaterThan(last);
        assertThat(cluster.count(Request.Acquire.class)).isOne();
    }

    static List<Response> uselessRenewals() {
        return List.of(
                ScriptedCluster.refused(ErrorCode.DENIED),
                new Response.Granted(new Response.Grant(2, 1, 0), 0),
                new Response.Granted(new Response.Grant(2, 1, 0, 2, 10), 0));
    }

    @ParameterizedTest
    @MethodSource("uselessRenewals")
    void withoutNewTokensTheLockIsAcquiredAnew(Response answer) {
        FencingToken last = useUpTokens();
        CompletableFuture<LockGrant> next = miss();
        cluster.answersInstead = request -> request instanceof Request.RenewTokens ? answer : null;
        cluster.letRequestsGo();
        assertThat(soon(next).token()).isGreaterThan(last);
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(2);
    }

    @Test
    void aCallThatWaitsForTokensGoesOnInTheNextSession() {
        useUpTokens();
        CompletableFuture<LockGrant> next = miss();
        server.expire(session());
        assertThat(soon(next).isHeld()).isTrue();
        assertThat(isWithClient()).isTrue();
    }

    @Test
    void nothingIsTakenAfterTheLeaseThoughTheLoopStoodStill() {
        cache();
        cluster.fallSilent();
        loop.pause(TTL);
        miss();
    }

    @Test
    void takesGoOnWithoutALeaderUntilTheSessionIsSuspect() {
        cache();
        cluster.killAll();
        loop.advance(Duration.ofSeconds(1));
        release(take());
        loop.advance(TTL.dividedBy(3));
        miss();
    }

    @Test
    void aUseIsLostWithItsSession() {
        cache();
        LockGrant use = take();
        server.expire(session());
        assertThat(soon(use.lost().toCompletableFuture())).isEqualTo(LossReason.SESSION_EXPIRED);
        miss();
    }

    static List<AcquireOptions> uncacheable() {
        AcquireOptions cached = UNCACHED.cacheFor(CACHE_TIME);
        return List.of(cached.maxHold(TTL), cached.minHold(TTL), cached.owner("job"));
    }

    @ParameterizedTest
    @MethodSource("uncacheable")
    void holdsThatTheClusterMustKnowOfAreNotCached(AcquireOptions options) {
        cache();
        soon(soon(lock.tryAcquireAsync(Duration.ZERO, options)).orElseThrow().releaseAsync());
        assertThat(lastAcquire().lock().terms().isCached()).isFalse();
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void theLockOfAnElectionIsNotCached() throws Exception {
        Candidate candidate = client.election("k").lead(token -> {}, UNCACHED.cacheFor(CACHE_TIME));
        loop.threads.tickAll();
        loop.advance(Duration.ofSeconds(1));
        assertThat(lastAcquire().lock().terms().isCached()).isFalse();
        thread.run(candidate::resign);
    }

    @Test
    void otherKindsGetTheNameAndAreNotCached() {
        for (DistributedLock other :
                List.of(client.lockSet("a", "k"), client.readWriteLock("k").writeLock())) {
            cache();
            soon(grant(other).releaseAsync());
            assertFree("after " + other);
        }
    }

    @Test
    void otherMetadataReachesTheCluster() {
        cache();
        soon(lock.acquireAsync(AcquireOptions.defaults().metadata("second")));
        assertThat(lastAcquire().lock().metadata()).isEqualTo("second");
    }

    @Test
    void aGrantThatNobodyWantsIsNotCached() {
        grant(client.lock("other"));
        miss().cancel(false);
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertFree("after the cancel");
        miss();
    }

    @Test
    void anExtendedUseGoesBackWithItsRelease() throws Exception {
        cache();
        LockGrant use = take();
        thread.run(() -> use.extend(PERIOD));
        assertThat(use.remaining()).isLessThan(PERIOD);
        soon(use.releaseAsync());
        assertFree("as it had an end");
    }

    @Test
    void aLateExtensionDoesNotLimitTheNextUse() throws Exception {
        LockGrant first = grant();
        FutureTask<Void> late = thread.begin(() -> first.extend(PERIOD));
        first.releaseAsync();
        LockGrant second = take();
        assertThatThrownBy(() -> thread.finish(late)).hasCauseInstanceOf(LockLostException.class);
        loop.advance(TTL);
        assertThat(second.isHeld()).isTrue();
        assertThat(isWithClient()).isTrue();
    }

    @Test
    void aUseCanBeDetachedAndTakenUp() throws Exception {
        cache();
        LockGrant use = take();
        DetachedHold detached = thread.call(() -> use.detach(TTL));
        miss();
        assertThat(thread.call(() -> client.takeUp(detached)).orElseThrow().token())
                .isGreaterThan(use.token());
    }

    @Test
    void theClusterCallsTheWholeRangeCurrent() throws Exception {
        FencingToken first = cache();
        FencingToken second = take().token();
        LockInfo info = thread.call(() -> client.describe("k")).orElseThrow();
        assertThat(info.isCached()).isTrue();
        long last = info.lastToken().value();
        assertThat(List.of(first.value() - 1, first.value(), second.value(), last, last + 1))
                .map(token -> thread.call(() -> client.validate("k", new FencingToken(token))))
                .containsExactly(
                        TokenStatus.STALE,
                        TokenStatus.CURRENT,
                        TokenStatus.CURRENT,
                        TokenStatus.CURRENT,
                        TokenStatus.UNKNOWN);
    }

    @Test
    void metersTellCachedFromHeld() {
        cache();
        assertThat(List.of(gauge("cached"), gauge("held"))).containsExactly(1.0, 0.0);
        take();
        assertThat(List.of(gauge("cached"), gauge("held"))).containsExactly(0.0, 1.0);
        assertThat(registry.get("raftlock.client.cache.hits").counter().count()).isOne();
        assertThat(
                        registry.get("raftlock.client.acquires")
                                .tag("outcome", "acquired")
                                .timer()
                                .count())
                .isEqualTo(2);
    }

    private double gauge(String name) {
        return registry.get("raftlock.client." + name).gauge().value();
    }

    @Test
    void aClientThatIsClosingWaitsForUsesAlone() throws Exception {
        RaftLockClient closing = build(builder().cacheFor(CACHE_TIME), 4);
        release(grant(closing.lock("k")));
        LockGrant use = grant(closing.lock("used"));
        FutureTask<Void> closed = thread.begin(() -> closing.close(Duration.ofHours(1)));
        loop.advance(PERIOD);
        assertFree("while the client waits");
        assertThat(use.isHeld()).isTrue();
        use.releaseAsync();
        thread.finish(closed);
    }

    @Test
    void theOldestOfTooManyLocksGoesBack() {
        cache();
        for (int more = 1; more < 10_000; more++) {
            client.lock("k" + more).acquireAsync().thenAccept(LockGrant::releaseAsync);
        }
        loop.advance(ROUND_TRIP.multipliedBy(5));
        assertThat(isWithClient()).isTrue();
        soon(client.lock("one more").acquireAsync());
        loop.advance(ROUND_TRIP);
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void aTimeOutOfBoundsIsRefused() {
        assertThatThrownBy(() -> builder().cacheFor(Duration.ofSeconds(-1)))
                .hasMessage("cacheFor must be from zero to ten years, but was -1 s");
        assertThatThrownBy(() -> UNCACHED.cacheFor(Duration.ofDays(4_000)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
