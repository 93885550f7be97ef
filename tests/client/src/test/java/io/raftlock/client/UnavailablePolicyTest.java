package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Acquires that do not wait for the end of an outage. */
class UnavailablePolicyTest extends SimulatedClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MOMENTS = Duration.ofSeconds(2);

    private RaftLockClient patient;
    private DistributedLock refusing;

    @BeforeEach
    void buildRefusingClient() {
        patient = client;
        client =
                build(
                        builder().requestTimeout(TIMEOUT).whenUnavailable(UnavailablePolicy.REFUSE),
                        3);
        refusing = client.lock("k");
    }

    private void assertRefusedAtOnce() {
        CompletableFuture<LockGrant> refused = refusing.acquireAsync();
        loop.settle();
        assertThat(failureOf(refused)).isInstanceOf(ClusterUnavailableException.class);
    }

    private void clusterReturns() {
        for (int node = 0; node < 3; node++) {
            cluster.restart(node);
        }
        cluster.elect(1);
        loop.advance(MOMENTS);
    }

    private void assertServedAtOnce() {
        CompletableFuture<LockGrant> served = refusing.acquireAsync();
        assertThat(timeUntilDone(served, MOMENTS)).isLessThan(ROUND_TRIP.multipliedBy(4));
        valueOf(served).releaseAsync();
        loop.advance(ROUND_TRIP);
    }

    @Test
    void theFirstCallsDiscoverTheOutageAndLaterOnesFailAtOnceUntilItEnds() {
        cluster.killAll();
        CompletableFuture<LockGrant> first = refusing.acquireAsync();
        loop.advance(TIMEOUT.dividedBy(2));
        CompletableFuture<LockGrant> second = refusing.acquireAsync();
        loop.advance(TIMEOUT.dividedBy(2).minusMillis(1));
        assertThat(first).isNotDone();
        loop.advance(Duration.ofMillis(1));
        for (CompletableFuture<LockGrant> each : List.of(first, second)) {
            assertThat(failureOf(each))
                    .isInstanceOf(ClusterUnavailableException.class)
                    .hasMessageContaining("within 3 s")
                    .hasMessageContaining("10.0.0.1:1 (refused)");
        }
        for (int calls = 0; calls < 100; calls++) {
            assertRefusedAtOnce();
            loop.advance(Duration.ofSeconds(1));
        }
        clusterReturns();
        assertServedAtOnce();
    }

    @Test
    void everyWayToTakeTheLockFailsAtOnce() throws Exception {
        cluster.killAll();
        refusing.acquireAsync();
        loop.advance(TIMEOUT);
        List<Callable<?>> calls =
                List.of(
                        () -> {
                            refusing.lock();
                            return null;
                        },
                        () -> refusing.tryLock(),
                        () -> refusing.tryLock(1, TimeUnit.MINUTES),
                        () -> refusing.acquire(),
                        () -> refusing.tryAcquire(Duration.ofMinutes(1)));
        for (Callable<?> each : calls) {
            long before = loop.nanoTime();
            assertThatThrownBy(() -> thread.call(each))
                    .hasCauseInstanceOf(ClusterUnavailableException.class);
            assertThat(loop.nanoTime() - before).isLessThan(TimeUnit.MILLISECONDS.toNanos(9));
        }
    }

    @Test
    void aChangeOfLeaderIsNoOutage() {
        assertServedAtOnce();
        cluster.kill(0);
        CompletableFuture<LockGrant> during = refusing.acquireAsync();
        loop.advance(Duration.ofSeconds(2));
        cluster.elect(1);
        loop.advance(MOMENTS);
        assertThat(valueOf(during).isHeld()).isTrue();
        loop.advance(TTL);
        cluster.kill(1);
        loop.advance(Duration.ofSeconds(2));
        cluster.elect(2);
        loop.advance(MOMENTS);
        assertThat(refusing.tryAcquireAsync(Duration.ZERO)).isNotDone();
    }

    @Test
    void waitersAreRefusedTooAndLeaveTheQueue() {
        assertServedAtOnce();
        server.strangerLocks("k");
        CompletableFuture<LockGrant> waits = refusing.acquireAsync();
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertThat(server.waiters("k")).isEqualTo(1);
        cluster.elect(-1);
        loop.advance(TIMEOUT.plus(PERIOD));
        assertThat(failureOf(waits)).isInstanceOf(ClusterUnavailableException.class);
        clusterReturns();
        assertThat(server.waiters("k")).isZero();
        server.strangerUnlocks("k");
        assertServedAtOnce();
    }

    /** Nodes without a majority answer greetings and nothing else. */
    @Test
    void nodesWithoutALeaderCountAsAnOutage() {
        cluster.elect(-1);
        refusing.acquireAsync();
        loop.advance(TIMEOUT);
        for (int calls = 0; calls < 100; calls++) {
            assertRefusedAtOnce();
            loop.advance(Duration.ofMillis(300));
        }
        clusterReturns();
        assertServedAtOnce();
    }

    @Test
    void aClusterThatOpensNoSessionsCountsAsAnOutage() {
        cluster.putsOff(Request.OpenSession.class);
        refusing.acquireAsync();
        loop.advance(TIMEOUT);
        assertRefusedAtOnce();
        cluster.answersInstead = request -> null;
        loop.advance(MOMENTS);
        assertServedAtOnce();
    }

    @Test
    void afterAnOutageWithoutCallsTheNextCallIsServed() {
        assertServedAtOnce();
        cluster.killAll();
        loop.advance(TTL.multipliedBy(3));
        assertRefusedAtOnce();
        clusterReturns();
        assertServedAtOnce();
        cluster.killAll();
        loop.advance(TTL.multipliedBy(3));
        clusterReturns();
        loop.advance(Duration.ofHours(3));
        assertServedAtOnce();
    }

    @Test
    void holdersKeepTheirLocksAndReleaseThem() {
        LockGrant held = grant(refusing);
        cluster.elect(-1);
        loop.advance(TIMEOUT.plus(PERIOD).plusSeconds(1));
        assertRefusedAtOnce();
        assertThat(held.isHeld()).isTrue();
        CompletableFuture<Void> released = held.releaseAsync();
        clusterReturns();
        assertThat(released).isCompleted();
        assertServedAtOnce();
    }

    @Test
    void anAcquireCanHaveAnotherPolicyThanItsClient() {
        cluster.killAll();
        AcquireOptions waiting = AcquireOptions.defaults().whenUnavailable(UnavailablePolicy.WAIT);
        CompletableFuture<LockGrant> waits = refusing.acquireAsync(waiting.metadata("patient"));
        AcquireOptions impatient =
                AcquireOptions.defaults()
                        .whenUnavailable(UnavailablePolicy.REFUSE)
                        .maxHold(Duration.ofHours(1));
        CompletableFuture<LockGrant> refused = patient.lock("other").acquireAsync(impatient);
        CompletableFuture<LockGrant> waitsByDefault = patient.lock("other").acquireAsync();
        // The request timeout of that client.
        loop.advance(Duration.ofSeconds(5));
        assertThat(failureOf(refused)).isInstanceOf(ClusterUnavailableException.class);
        loop.advance(TTL);
        clusterReturns();
        assertThat(valueOf(waits).isHeld()).isTrue();
        assertThat(valueOf(waitsByDefault).isHeld()).isTrue();
    }
}
