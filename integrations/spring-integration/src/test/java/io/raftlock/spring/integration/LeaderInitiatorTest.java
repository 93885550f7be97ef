package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionListener;
import io.raftlock.harness.host.Await;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Spring Integration's leader election, with locks of a cluster that goes away. */
class LeaderInitiatorTest {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final Duration HEARTBEAT = Duration.ofMillis(500);

    /** For threads to run on a busy machine. */
    private static final Duration SLACK = Duration.ofSeconds(1);

    @Test
    void aLeaderIsRevokedWithinOneHeartbeatOfTheLossOfItsLock() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            try (Program one = new Program(cluster)) {
                Await.until("it leads", BOUND, one::isLeader);
                try (Program two = new Program(cluster)) {
                    cluster.stop();
                    long lostNanos = one.lost.get(BOUND.toSeconds(), TimeUnit.SECONDS);
                    long revokedNanos = one.revoked.get(BOUND.toSeconds(), TimeUnit.SECONDS);
                    assertThat(Duration.ofNanos(revokedNanos - lostNanos))
                            .isLessThan(HEARTBEAT.plus(SLACK));

                    cluster.restart();
                    Await.until("one leads", BOUND, () -> one.isLeader() || two.isLeader());
                    assertThat(one.isLeader()).isNotEqualTo(two.isLeader());
                }
            }
        }
    }

    /** One of the programs that want to lead. */
    private static final class Program extends DefaultCandidate implements AutoCloseable {
        /** When the locks were lost. */
        private final CompletableFuture<Long> lost = new CompletableFuture<>();

        private final CompletableFuture<Long> revoked = new CompletableFuture<>();
        private final RaftLockClient client;
        private final LockRegistryLeaderInitiator initiator;

        Program(TestCluster cluster) {
            client =
                    RaftLockClient.builder()
                            .endpoints(cluster.endpoints())
                            .sessionTtl(Duration.ofSeconds(2))
                            // The initiators' timed acquires then throw during the outage.
                            .requestTimeout(HEARTBEAT)
                            .build();
            client.addSessionListener(
                    new SessionListener() {
                        @Override
                        public void onLost(LossReason reason) {
                            lost.complete(System.nanoTime());
                        }
                    });
            initiator = new LockRegistryLeaderInitiator(new RaftLockRegistry(client), this);
            initiator.setHeartBeatMillis(HEARTBEAT.toMillis());
            initiator.start();
        }

        boolean isLeader() {
            return initiator.getContext().isLeader();
        }

        @Override
        public void onRevoked(Context context) {
            revoked.complete(System.nanoTime());
        }

        @Override
        public void close() {
            initiator.stop();
            client.close();
        }
    }
}
