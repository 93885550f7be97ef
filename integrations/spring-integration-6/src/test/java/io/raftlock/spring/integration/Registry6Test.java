package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Registries of two programs that use one cluster. */
class Registry6Test {
    private static final Duration SHORT = Duration.ofSeconds(2);

    private static TestCluster cluster;
    private static RaftLockClient here;
    private static RaftLockClient there;

    private final RaftLockRegistry registry = new RaftLockRegistry(here, "test/");
    private final RaftLockRegistry elsewhere = new RaftLockRegistry(there, "test/");
    private String key;

    @BeforeAll
    static void startCluster() {
        cluster = new TestCluster();
        here = cluster.newClient();
        there = cluster.newClient();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void nameTheKeyAfterTheTest(TestInfo test) {
        key = test.getDisplayName();
    }

    @Test
    void tasksRunOneAtATime() throws Exception {
        registry.executeLocked(
                key,
                () ->
                        assertThatThrownBy(() -> elsewhere.executeLocked(key, SHORT, () -> "never"))
                                .isInstanceOf(TimeoutException.class));
        assertThat(elsewhere.<String, Exception>executeLocked(key, () -> "now")).isEqualTo("now");
    }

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
            leaving.close();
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
