package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The registry for Spring Integration 6. */
class Registry6Test extends TwoRegistries {

    @Test
    void aRenewedLockHasNoEnd() throws InterruptedException {
        DistributedLock lock = registry.obtain(key);
        lock.lockWith(AcquireOptions.defaults().maxHold(SHORT));
        registry.renewLock(key);
        registry.expireUnusedOlderThan(0);
        assertThat(elsewhere.obtain(key).tryLock(3, TimeUnit.SECONDS)).isFalse();
        lock.unlock();
        assertThatThrownBy(() -> registry.renewLock(key))
                .isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void keysThatAreNoTextAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registry.obtain(42L))
                .withMessage("the key of a lock must be a String, but was of class java.lang.Long");
    }

    @Test
    void aLeaderIsRevokedWhenItsClientIsClosed() {
        RaftLockClient leaving = cluster.newClient();
        LockRegistryLeaderInitiator one = candidate(leaving);
        LockRegistryLeaderInitiator two = candidate(there);
        try {
            one.start();
            Await.until("one leads", Duration.ofMinutes(1), () -> one.getContext().isLeader());
            two.start();
            leaving.close(Duration.ZERO);
            Await.until("two leads", Duration.ofMinutes(1), () -> two.getContext().isLeader());
            Await.until("one does not", SHORT, () -> !one.getContext().isLeader());
        } finally {
            one.stop();
            two.stop();
        }
    }

    private static LockRegistryLeaderInitiator candidate(RaftLockClient client) {
        return new LockRegistryLeaderInitiator(
                new RaftLockRegistry(client), new DefaultCandidate());
    }
}
