package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Cached locks for which somebody else asks. */
class RecallTest extends CachingClient {
    @Test
    void anUnusedLockGoesBackAtOnce() {
        cache();
        server.strangerLocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(isWithClient()).isFalse();
        assertThat(cluster.count(Request.InUse.class)).isZero();
        miss();
    }

    @Test
    void aLockInUseGoesBackWhenThatUseEnds() {
        cache();
        LockGrant use = take();
        server.strangerLocks("k");
        server.strangerLocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(cluster.count(Request.InUse.class)).as("one recall for all who wait").isOne();
        cluster.push(session(), new Response.Recall(lastAcquire().number(), 0, 0, ""));
        loop.advance(ROUND_TRIP);
        assertThat(cluster.count(Request.InUse.class)).isEqualTo(2);
        loop.advance(TTL);
        assertThat(use.isHeld()).isTrue();
        assertThat(isWithClient()).isTrue();
        CompletableFuture<Void> released = use.releaseAsync();
        miss();
        soon(released);
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void aLostRecallComesWithTheNextKeepAlive() {
        cache();
        cluster.responseArrives = (response, push) -> !push;
        server.strangerLocks("k");
        loop.advance(PERIOD);
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void aNewLeaderGetsTheLockBack() {
        cache();
        cluster.kill(0);
        server.strangerLocks("k");
        cluster.elect(1);
        loop.advance(Duration.ofSeconds(1));
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void aRecallMayOvertakeItsGrant() {
        grant(client.lock("other"));
        cluster.responseWaits = (response, push) -> response instanceof Response.Granted;
        CompletableFuture<LockGrant> first = miss();
        loop.advance(ROUND_TRIP);
        server.strangerLocks("k");
        loop.advance(ROUND_TRIP);
        cluster.letResponsesGo();
        soon(soon(first).releaseAsync());
        assertThat(isWithClient()).isFalse();
    }

    @Test
    void aLateRecallDoesNotConcernTheNextGrant() {
        cache();
        long old = lastAcquire().number();
        soon(take(UNCACHED).releaseAsync());
        cache();
        cluster.push(session(), new Response.Recall(old, 0, 0, ""));
        loop.advance(ROUND_TRIP);
        assertThat(take().isHeld()).isTrue();
    }

    @Test
    void ownersOfOneClientAreServedInOrder() throws Exception {
        thread.run(() -> lock.run(() -> {}));
        LockGrant use = take();
        FutureTask<FencingToken> second = thread.start(() -> lock.call(lock::fencingToken));
        loop.advance(TTL);
        assertThat(second.isDone()).isFalse();
        use.releaseAsync();
        CompletableFuture<LockGrant> third = miss();
        assertThat(thread.finish(second)).isStrictlyBetween(use.token(), soon(third).token());
    }

    @Test
    void aTryInTheSameClientReadsTakenAndLeavesTheLockCached() throws Exception {
        LockGrant use = grant();
        assertThat(thread.call(() -> lock.tryLock())).isFalse();
        release(use);
        assertThat(cluster.count(Request.Acquire.class)).isOne();
    }

    @Test
    void aThreadThatWaitsNamesTheCachedLocksThatItUses() throws Exception {
        cache();
        long number = lastAcquire().number();
        thread.run(() -> lock.run(() -> client.lock("inner").run(() -> {})));
        assertThat(lastAcquire().lock().terms().inUse()).containsExactly(number);
        thread.run(() -> client.lock("later").run(() -> {}));
        assertThat(lastAcquire().lock().terms().inUse()).isEmpty();
    }

    @Test
    void aThreadDoesNotWaitForItselfInASet() {
        assertThatThrownBy(() -> thread.run(() -> lock.run(client.lockSet("a", "k")::lock)))
                .cause()
                .satisfies(refusedWith(RefusalCode.ALREADY_HELD));
    }

    @Test
    void aLeaderThatKeepsATryForASecondIsNotLeft() {
        RaftLockClient hasty = build(builder().sessionTtl(Duration.ofSeconds(4)), 4);
        grant(hasty.lock("other"));
        var connections = List.copyOf(cluster.nodes.get(0).connections);
        cluster.extraNanos =
                request -> request instanceof Request.Acquire ? TimeUnit.SECONDS.toNanos(1) : 0;
        for (int at = 0; at < 4; at++) {
            timeUntilDone(hasty.lock("other").tryAcquireAsync(Duration.ZERO), PERIOD);
            loop.advance(Duration.ofMillis(250));
        }
        assertThat(cluster.nodes.get(0).connections).isEqualTo(connections);
    }
}
