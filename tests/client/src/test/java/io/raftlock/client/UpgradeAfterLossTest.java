package io.raftlock.client;

import static io.raftlock.client.Failures.lostBy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Upgrades whose read hold ends first, in a cluster that would grant them all the same. */
class UpgradeAfterLossTest extends SimulatedClient {
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final AcquireOptions LEASED = AcquireOptions.defaults().maxHold(LEASE);

    private DistributedLock read;
    private DistributedLock write;

    @BeforeEach
    void start() {
        read = client.readWriteLock("k").readLock();
        write = client.readWriteLock("k").writeLock();
    }

    @AfterEach
    void stop() {
        close(client);
    }

    private FutureTask<Boolean> upgrade(boolean isTimed) throws InterruptedException {
        FutureTask<Boolean> call =
                thread.start(
                        () -> {
                            if (isTimed) {
                                return write.tryLock(1, TimeUnit.MINUTES);
                            }
                            write.lock();
                            return true;
                        });
        loop.advance(ROUND_TRIP);
        return call;
    }

    private void assertLost(FutureTask<?> call, LossReason reason) {
        assertThatThrownBy(() -> thread.finishNow(call)).cause().satisfies(lostBy(reason));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeFailsWhenItsReadHoldRunsOut(boolean isTimed) throws Exception {
        LockGrant otherReader = grant(read);
        thread.run(() -> read.lockWith(LEASED));
        FutureTask<Boolean> call = upgrade(isTimed);
        loop.advance(LEASE.plusMillis(100));
        assertLost(call, LossReason.MAX_HOLD_REACHED);
        otherReader.releaseAsync();
        loop.advance(ROUND_TRIP);
        assertThat(server.isHeld("k")).isFalse();
        assertThatThrownBy(() -> thread.run(read::unlock))
                .hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void theFailedUpgradeIsTheOneTimeThatTheThreadIsTold() throws Exception {
        grant(read);
        thread.run(() -> read.lockWith(LEASED));
        FutureTask<Boolean> call = upgrade(false);
        loop.advance(LEASE);
        assertLost(call, LossReason.MAX_HOLD_REACHED);
        thread.run(read::lock);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeFailsWithItsSessionWhetherItWasSentOrNot(boolean isSent) throws Exception {
        grant(read);
        thread.run(read::lock);
        if (!isSent) {
            cluster.killAll();
            loop.advance(ROUND_TRIP);
        }
        FutureTask<Boolean> call = upgrade(false);
        cluster.fallSilent();
        loop.advance(TTL);
        assertLost(call, LossReason.LEASE_RAN_OUT);
    }

    @Test
    void aWriteGrantThatArrivesBeforeTheTimerOfTheLossIsGivenBack() throws Exception {
        thread.run(() -> read.lockWith(LEASED));
        cluster.responseWaits = (response, push) -> response instanceof Response.Granted;
        FutureTask<Boolean> call = upgrade(true);
        cluster.letResponsesGo();
        loop.pause(LEASE);
        loop.advance(Duration.ofMillis(100));
        assertLost(call, LossReason.MAX_HOLD_REACHED);
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void theClustersRefusalEndsTheReadHoldToo() throws Exception {
        thread.run(read::lock);
        cluster.answers(Request.Acquire.class, new Response.Refused(ErrorCode.NOT_HOLDER, ""));
        assertLost(upgrade(true), LossReason.NO_LONGER_HELD);
        assertThat(thread.call(read::isHeldByCurrentThread)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUpgradeOfANamedOwnerFailsWhenItsReadGrantIsLostOrReleased(boolean isReleased) {
        grant(read);
        CompletableFuture<LockGrant> reading = read.acquireAsync(LEASED.owner("request"));
        loop.advance(ROUND_TRIP);
        CompletableFuture<?> writing =
                write.tryAcquireAsync(TTL, AcquireOptions.defaults().owner("request"));
        loop.advance(ROUND_TRIP);
        if (isReleased) {
            valueOf(reading).releaseAsync();
        }
        loop.advance(isReleased ? ROUND_TRIP : LEASE);
        assertThat(failureOf(writing)).isInstanceOf(LockLostException.class);
        assertThat(server.waiters("k")).isZero();
    }

    @Test
    void aCompletedUpgradeOutlivesItsReadHold() throws Exception {
        thread.run(() -> read.lockWith(LEASED));
        thread.run(write::lock);
        loop.advance(LEASE.plusSeconds(1));
        assertThat(server.isHeld("k")).isTrue();
        thread.run(write::unlock);
    }
}
