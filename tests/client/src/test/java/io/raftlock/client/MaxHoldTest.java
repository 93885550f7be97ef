package io.raftlock.client;

import static io.raftlock.client.Failures.lostBy;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Holds that end after a time, by the client's clock before the cluster's. */
class MaxHoldTest extends SimulatedClient {

    @Test
    void aHoldEndsAtItsMaxHoldAndNotLaterThanAtTheCluster() {
        CompletableFuture<LockGrant> future =
                lock.acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofSeconds(4)));
        while (!future.isDone()) {
            loop.advance(Duration.ofMillis(1));
        }
        LockGrant grant = valueOf(future);
        List<LossReason> lost = new ArrayList<>();
        grant.lost().thenAccept(lost::add);
        assertThat(grant.remaining()).isBetween(Duration.ofMillis(3_940), Duration.ofMillis(3_961));
        loop.advance(Duration.ofMillis(3_930));
        assertThat(grant.isHeld()).isTrue();
        loop.advance(Duration.ofMillis(40));
        assertThat(grant.isHeld()).isFalse();
        assertThat(server.isHeld("k")).isTrue();
        assertThat(lost).containsExactly(LossReason.MAX_HOLD_REACHED);
        loop.advance(Duration.ofSeconds(1));
        assertThat(server.isHeld("k")).isFalse();
        assertThat(lost).hasSize(1);
        CompletableFuture<Void> release = grant.releaseAsync();
        loop.settle();
        assertThat(failureOf(release)).satisfies(lostBy(LossReason.MAX_HOLD_REACHED));
    }

    @Test
    void aPushedGrantsMaxHoldCountsFromTheGrantNotFromTheRequest() {
        server.strangerLocks("k");
        CompletableFuture<LockGrant> future =
                lock.acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofSeconds(4)));
        loop.advance(Duration.ofSeconds(60));
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP);
        LockGrant grant = valueOf(future);
        assertThat(grant.remaining()).isBetween(Duration.ofMillis(3_900), Duration.ofMillis(3_961));
    }

    @Test
    void anEarlierClockJumpDoesNotLengthenANewHold() {
        openSession();
        loop.advance(TTL);
        server.node().advanceClusterClock(5_000);
        CompletableFuture<LockGrant> future =
                lock.acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofSeconds(1)));
        loop.advance(ROUND_TRIP);
        assertThat(valueOf(future).remaining())
                .isBetween(Duration.ofMillis(980), Duration.ofMillis(990));
    }

    @Test
    void aGrantPushedRightAfterAClockJumpGetsItsMaxHoldAndNoMore() {
        server.strangerLocks("k");
        CompletableFuture<LockGrant> future =
                lock.acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofSeconds(1)));
        loop.advance(Duration.ofMillis(10_500));
        server.node().advanceClusterClock(5_000);
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(valueOf(future).remaining())
                .isBetween(Duration.ofMillis(980), Duration.ofMillis(990));
    }

    @Test
    void aTryWhoseHoldIsOverBeforeItsGrantArrivesComesBackEmpty() {
        openSession();
        cluster.responseArrives = (response, push) -> response.kind() != Response.Kind.GRANTED;
        CompletableFuture<Optional<LockGrant>> tried =
                lock.tryAcquireAsync(
                        Duration.ofSeconds(9),
                        AcquireOptions.defaults().maxHold(Duration.ofMillis(100)));
        loop.advance(Duration.ofSeconds(1));
        cluster.responseArrives = (response, push) -> true;
        cluster.cutConnections();
        loop.advance(Duration.ofSeconds(1));
        assertThat(valueOf(tried)).isEmpty();
    }

    @Test
    void anAcquireWhoseHoldIsOverBeforeItsPushIsMadeUpForIsLost() {
        server.strangerLocks("k");
        CompletableFuture<LockGrant> future =
                lock.acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofMillis(100)));
        loop.advance(Duration.ofSeconds(1));
        cluster.responseArrives = (response, push) -> !push;
        server.strangerUnlocks("k");
        loop.advance(Duration.ofSeconds(3));
        assertThat(failureOf(future)).isInstanceOf(LockLostException.class);
    }

    @Test
    void aGrantThatIsLateByMoreThanItsMaxHoldIsAFailureAndGivenBack() {
        openSession();
        cluster.responseWaits = (response, push) -> response.kind() == Response.Kind.GRANTED;
        AcquireOptions options = AcquireOptions.defaults().maxHold(Duration.ofMillis(300));
        CompletableFuture<LockGrant> acquired = client.lock("a").acquireAsync(options);
        CompletableFuture<Optional<LockGrant>> tried =
                client.lock("b").tryAcquireAsync(TTL, options);
        // The client allows for clock drift, so its 300 ms are over before the cluster's.
        loop.advance(Duration.ofMillis(298));
        cluster.letResponsesGo();
        loop.advance(ROUND_TRIP.dividedBy(2));
        assertThat(server.isHeld("a")).isTrue();
        assertThat(failureOf(acquired)).satisfies(lostBy(LossReason.MAX_HOLD_REACHED));
        assertThat(valueOf(tried)).isEmpty();
        loop.advance(ROUND_TRIP.dividedBy(2));
        assertThat(cluster.count(Request.CancelAcquire.class)).isEqualTo(2);
        assertThat(server.isHeld("a")).isFalse();
        assertThat(server.isHeld("b")).isFalse();
    }

    @Test
    void aHoldThatIsOverBeforeItsCallbackRunsWasNeverGot() {
        List<Runnable> callbacks = new ArrayList<>();
        RaftLockClient slow = build(builder().callbackExecutor(callbacks::add), 2);
        AcquireOptions options = AcquireOptions.defaults().maxHold(Duration.ofMillis(300));
        CompletableFuture<LockGrant> acquired = slow.lock("a").acquireAsync(options);
        CompletableFuture<Optional<LockGrant>> tried = slow.lock("b").tryAcquireAsync(TTL, options);
        loop.advance(Duration.ofSeconds(1));
        List.copyOf(callbacks).forEach(Runnable::run);
        assertThat(failureOf(acquired)).isInstanceOf(LockLostException.class);
        assertThat(valueOf(tried)).isEmpty();
    }

    @Test
    void whatRemainsIsCountedFromWhenTheRequestWasSent() {
        openSession();
        loop.advance(PERIOD);
        cluster.responseWaits = (response, push) -> response.kind() == Response.Kind.GRANTED;
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        CompletableFuture<LockGrant> limited =
                client.lock("limited")
                        .acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofSeconds(5)));
        // Less than to the next keep-alive, which would confirm the session anew.
        Duration late = Duration.ofMillis(500);
        loop.advance(late);
        cluster.letResponsesGo();
        loop.advance(ROUND_TRIP);
        assertThat(valueOf(future).remaining())
                .isLessThanOrEqualTo(TTL.minus(TTL.dividedBy(100)).minusMillis(10).minus(late));
        assertThat(valueOf(limited).remaining()).isLessThan(Duration.ofSeconds(5).minus(late));
    }
}
