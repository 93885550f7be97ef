package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.internal.base.BootClock;
import io.raftlock.client.internal.link.IoThreads;
import io.raftlock.client.internal.link.NettyLoop;
import io.raftlock.client.internal.link.NettyTransport;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client on real threads whose machine is suspended. The cluster notices nothing, and no timer of
 * the lease is due in waking time before a test times out, so only the client's clock can tell.
 */
@Timeout(14)
class SuspendTest extends SocketCluster {
    private static final Duration TTL = Duration.ofSeconds(60);

    private final AtomicLong suspendedNanos = new AtomicLong();
    private final AtomicLong wallStepNanos = new AtomicLong();
    private final NettyLoop loop =
            new NettyLoop(
                    new IoThreads(1),
                    new BootClock(
                            System::nanoTime,
                            () -> (uptimeNanos() + wallStepNanos.get()) / 1_000_000,
                            this::uptimeNanos));
    private final NettyTransport transport = new NettyTransport(loop, "test-lookup", null);
    private RaftLockClient sleeper;

    private long uptimeNanos() {
        return System.nanoTime() + suspendedNanos.get();
    }

    @BeforeEach
    void buildSleeper() {
        sleeper = builder().sessionTtl(TTL).build(TestPlatform.of(loop, transport, 1));
    }

    @AfterEach
    void closeSleeper() {
        sleeper.close(Duration.ZERO);
        transport.shutDown();
    }

    private static void jump(AtomicLong clock, Duration time) throws InterruptedException {
        clock.addAndGet(time.toNanos());
        Thread.sleep(1);
    }

    @Test
    void aHolderThatSleptBeyondItsLeaseKnowsWhenItWakes() throws Exception {
        LockGrant grant = sleeper.lock("k").acquire();

        jump(suspendedNanos, TTL);

        assertThat(grant.isHeld()).isFalse();
        assertThat(grant.remaining()).isZero();
        assertThat(grant.lost().toCompletableFuture().get()).isEqualTo(LossReason.LEASE_RAN_OUT);
        assertThatThrownBy(grant::release).isInstanceOf(LockLostException.class);
    }

    @Test
    void aCachedLockIsNotUsedAgainAfterSuchASleep() throws Exception {
        AcquireOptions cached = AcquireOptions.defaults().cacheFor(TTL.multipliedBy(10));
        sleeper.lock("k").acquire(cached).release();

        jump(suspendedNanos, TTL);

        sleeper.lock("k").tryAcquire(Duration.ZERO, cached).ifPresent(LockGrant::release);

        assertThat(
                        CompletableFuture.supplyAsync(
                                        () -> cluster.count(Request.OpenSession.class),
                                        serverLoop::execute)
                                .get())
                .as("sessions opened")
                .isEqualTo(2);
    }

    @Test
    void aLeaderIsRevokedWithoutAsking() throws Exception {
        CompletableFuture<FencingToken> elected = new CompletableFuture<>();
        CompletableFuture<Boolean> revoked = new CompletableFuture<>();
        Candidate _ =
                sleeper.election("job")
                        .campaign(
                                new LeaderListener() {
                                    @Override
                                    public void onElected(FencingToken token) {
                                        elected.complete(token);
                                    }

                                    @Override
                                    public void onRevoked() {
                                        revoked.complete(true);
                                    }
                                });
        elected.get();

        jump(suspendedNanos, TTL);

        assertThat(revoked.get()).isTrue();
    }

    @Test
    void aShorterSleepCountsTowardsTimeLimitsAndCostsNoOtherLock() throws Exception {
        LockGrant unlimited = sleeper.lock("a").acquire();
        LockGrant limited =
                sleeper.lock("b").acquire(AcquireOptions.defaults().maxHold(TTL.dividedBy(3)));

        jump(suspendedNanos, TTL.dividedBy(2));

        assertThat(limited.isHeld()).isFalse();
        // The keep-alive that was due during the sleep is sent now.
        while (unlimited.remaining().compareTo(TTL.dividedBy(2)) <= 0) {
            Thread.sleep(5);
        }
        unlimited.release();
    }

    @Test
    void aJumpOfTheWallClockCostsNoLock() throws Exception {
        LockGrant grant = sleeper.lock("k").acquire();

        jump(wallStepNanos, Duration.ofDays(1));

        assertThat(grant.remaining()).isGreaterThan(TTL.dividedBy(2));
        grant.release();
    }
}
