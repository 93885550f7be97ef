package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The client's meters in a registry of Micrometer. */
class MetricsTest extends SimulatedClient {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @BeforeEach
    void buildMeasuredClient() {
        client = build(builder().clientName("billing").meterRegistry(registry), 7);
        lock = client.lock("k");
    }

    private double gauge(String name) {
        return registry.get("raftlock.client." + name).tag("client", "billing").gauge().value();
    }

    private Timer acquires(String outcome) {
        return registry.get("raftlock.client.acquires").tag("outcome", outcome).timer();
    }

    private double losses(String reason) {
        return registry.get("raftlock.client.losses").tag("reason", reason).counter().count();
    }

    private static void assertSeconds(Timer timer, double expected) {
        assertThat(timer.totalTime(TimeUnit.SECONDS)).isCloseTo(expected, within(0.1));
    }

    @Test
    void aHoldIsCountedAndTimedFromTheCallToTheRelease() {
        assertThat(gauge("connected")).isZero();
        openSession();
        server.strangerLocks("k");
        CompletableFuture<LockGrant> waits = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(4));
        assertThat(gauge("waiting")).isOne();
        assertThat(gauge("connected")).isOne();
        server.strangerUnlocks("k");
        loop.advance(Duration.ofSeconds(3));
        assertThat(gauge("waiting")).isZero();
        assertThat(gauge("held")).isOne();
        valueOf(waits).releaseAsync();
        loop.advance(ROUND_TRIP);
        assertThat(gauge("held")).isZero();
        assertThat(acquires("acquired").count()).isEqualTo(2);
        assertSeconds(acquires("acquired"), 4);
        Timer holds = registry.get("raftlock.client.holds").timer();
        assertThat(holds.count()).isEqualTo(2);
        assertSeconds(holds, 1 + 3);
    }

    @Test
    void everyOutcomeOfAnAcquireIsToldApart() {
        server.strangerLocks("k");
        lock.tryAcquireAsync(Duration.ofSeconds(1));
        lock.acquireAsync().cancel(false);
        client.readWriteLock("k").readLock().acquireAsync();
        loop.advance(Duration.ofSeconds(2));
        cluster.killAll();
        lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(Duration.ofSeconds(6));
        for (String outcome : List.of("timeout", "cancelled", "refused", "failed")) {
            assertThat(acquires(outcome).count()).as(outcome).isOne();
        }
        assertThat(acquires("acquired").count()).isZero();
        assertThat(gauge("waiting")).isZero();
        assertThat(gauge("connected")).isZero();
    }

    @Test
    void threadsAreCountedLikeGrants() throws Exception {
        server.strangerLocks("taken");
        thread.run(lock::lock);
        thread.run(lock::lock);
        assertThat(thread.call(() -> client.lock("taken").tryLock())).isFalse();
        assertThat(thread.call(() -> client.lock("taken").tryLock(1, TimeUnit.SECONDS))).isFalse();
        assertThat(gauge("held")).isOne();
        thread.run(lock::unlock);
        thread.run(lock::unlock);
        assertThat(gauge("held")).isZero();
        assertThat(acquires("acquired").count()).isOne();
        assertThat(acquires("timeout").count()).isEqualTo(2);
    }

    @Test
    void allKindsOfLocksCount() {
        client.readWriteLock("prices").readLock().acquireAsync();
        client.semaphore("printers", 3).acquireAsync(2, AcquireOptions.defaults());
        client.lockSet("a", "b").acquireAsync();
        client.striped("customers", 8).get("Zoë").acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        assertThat(gauge("held")).isEqualTo(4);
        assertThat(acquires("acquired").count()).isEqualTo(4);
    }

    @Test
    void lossesAreCountedByTheirReason() {
        lock.acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofSeconds(2)));
        client.lock("other").acquireAsync();
        loop.advance(Duration.ofSeconds(3));
        assertThat(losses("max_hold_reached")).isOne();
        assertThat(gauge("held")).isOne();
        cluster.killAll();
        loop.advance(TTL);
        assertThat(losses("lease_ran_out")).isOne();
        assertThat(gauge("held")).isZero();
    }

    @Test
    void aLossThatShowsAtTheReleaseCountsToo() {
        LockGrant grant = grant();
        cluster.answers(Request.Release.class, ScriptedCluster.refused(ErrorCode.NOT_HOLDER));
        grant.releaseAsync();
        loop.advance(ROUND_TRIP);
        assertThat(losses("no_longer_held")).isOne();
        assertThat(gauge("held")).isZero();
    }

    @Test
    void locksHaveATagIfTheProgramMapsTheirNamesToOne() {
        RaftLockClient tagged =
                build(
                        builder()
                                .clientName("tagged")
                                .meterRegistry(registry, name -> name.replaceFirst("/.*", "")),
                        8);
        grant(tagged.lock("orders/1"));
        grant(tagged.lock("orders/2"));
        assertThat(
                        registry.get("raftlock.client.acquires")
                                .tags("lock", "orders", "outcome", "acquired")
                                .timer()
                                .count())
                .isEqualTo(2);
    }

    @Test
    void aTagThatCannotBeMadeCostsNobodyTheLock() {
        RaftLockClient broken =
                build(
                        builder()
                                .meterRegistry(
                                        registry,
                                        name -> {
                                            throw new IllegalStateException("no tag");
                                        }),
                        9);
        assertThat(grant(broken.lock("orders/1")).isHeld()).isTrue();
    }

    @Test
    void clientsOfOneNameHaveMetersOfTheirOwnWhichGoAwayWithThem() {
        RaftLockClient second = build(builder().clientName("billing").meterRegistry(registry), 10);
        grant();
        grant(second.lock("other"));
        assertThat(registry.get("raftlock.client.held").tag("client", "billing-2").gauge().value())
                .isOne();
        close(second);
        assertThat(registry.find("raftlock.client.held").gauges()).hasSize(1);
        assertThat(gauge("held")).isOne();
        close(client);
        assertThat(registry.getMeters()).isEmpty();
    }
}
