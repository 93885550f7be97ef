package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.LeastRightsCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.Lock;

/** An application whose user may only acquire the registry's prefix, from startup to shutdown. */
class LeastRightsIT {
    private static final Duration BOUND = Duration.ofMinutes(2);

    @Test
    void nothingIsDenied(@TempDir Path folder) throws InterruptedException {
        try (LeastRightsCluster cluster = new LeastRightsCluster(folder, "billing/")) {
            cluster.start();
            try (RaftLockClient client = cluster.newClient()) {
                RaftLockRegistry registry = new RaftLockRegistry(client, "billing/");
                boolean wasHeld =
                        registry.executeLocked(
                                "orders/7", () -> cluster.isHeld("billing/orders/7"));
                assertThat(wasHeld).isTrue();
                lead(registry, cluster);

                Lock lock = registry.obtain("forgotten");
                lock.lockInterruptibly();
                registry.renewLock("forgotten");
                registry.expireUnusedOlderThan(0);
                assertThat(cluster.isHeld("billing/forgotten")).isTrue();
            }
            assertThat(cluster.isHeld("billing/forgotten")).isFalse();
            assertThat(cluster.denials()).isEmpty();
        }
    }

    private static void lead(RaftLockRegistry registry, LeastRightsCluster cluster) {
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate("one", "scheduler"));
        initiator.start();
        try {
            Await.until("it leads", BOUND, () -> initiator.getContext().isLeader());
            assertThat(cluster.isHeld("billing/scheduler")).isTrue();
        } finally {
            initiator.stop();
        }
        Await.until("it has resigned", BOUND, () -> !cluster.isHeld("billing/scheduler"));
    }
}
