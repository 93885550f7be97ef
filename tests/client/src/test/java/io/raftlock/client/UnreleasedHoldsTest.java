package io.raftlock.client;

import static io.raftlock.client.Failures.lostBy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;

/** What a thread remembers of the locks that it never unlocks. */
class UnreleasedHoldsTest extends SimulatedClient {
    private static final int REMEMBERED = 1_000;
    private static final Duration LIMIT = Duration.ofSeconds(1);

    @AfterEach
    void stop() {
        close(client);
    }

    private void leaveToExpire(int count) throws Exception {
        AcquireOptions limited = AcquireOptions.defaults().maxHold(LIMIT);
        thread.run(
                () -> {
                    for (int i = 0; i < count; i++) {
                        client.lock("submit/" + i).lockWith(limited);
                    }
                });
        loop.advance(LIMIT.multipliedBy(2));
    }

    private void assertReportsLoss(DistributedLock lost, LossReason reason) {
        assertThatThrownBy(() -> thread.run(lost::lock)).cause().satisfies(lostBy(reason));
    }

    @Test
    void onlyTheLastExpiriesAreRemembered() throws Exception {
        DistributedLock set = client.lockSet("a", "b");
        thread.run(() -> set.lockWith(AcquireOptions.defaults().maxHold(LIMIT)));

        leaveToExpire(REMEMBERED + 1);

        assertThat(thread.call(() -> client.lock("a").tryLock())).isTrue();
        assertThat(thread.call(() -> client.lock("submit/0").tryLock())).isTrue();
        assertReportsLoss(client.lock("submit/1"), LossReason.MAX_HOLD_REACHED);
        assertReportsLoss(client.lock("submit/" + REMEMBERED), LossReason.MAX_HOLD_REACHED);
    }

    @Test
    void anOuterHoldCountsFromItsExpiryAndOtherLossesAreNeverForgotten() throws Exception {
        DistributedLock lostWithSession = client.lock("session");
        thread.run(lostWithSession::lock);
        cluster.killAll();
        loop.advance(TTL.multipliedBy(2));
        cluster.restart(0);
        cluster.elect(0);
        thread.run(() -> lock.lockWith(AcquireOptions.defaults().maxHold(Duration.ofMinutes(1))));

        leaveToExpire(REMEMBERED + 1);
        loop.advance(Duration.ofMinutes(1));

        assertReportsLoss(lock, LossReason.MAX_HOLD_REACHED);
        assertReportsLoss(lostWithSession, LossReason.LEASE_RAN_OUT);
    }
}
