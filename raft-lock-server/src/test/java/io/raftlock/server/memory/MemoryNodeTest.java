package io.raftlock.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class MemoryNodeTest {
    private final MemoryNode node;
    private final List<RaftLockClient> clients = new ArrayList<>();
    private final RaftLockClient client;

    MemoryNodeTest() throws IOException {
        node = new MemoryNode();
        client = newClient();
    }

    private RaftLockClient newClient() {
        return open(RaftLockClient.builder().requestTimeout(Patience.LONG));
    }

    /** Returns a client that soon finds the cluster gone, but has a session by then. */
    private RaftLockClient impatientClient() {
        RaftLockClient impatient =
                open(RaftLockClient.builder().requestTimeout(Duration.ofSeconds(1)));
        impatient.lock("session").run(() -> {});
        return impatient;
    }

    private RaftLockClient open(RaftLockClient.Builder builder) {
        RaftLockClient opened = builder.endpoints(node.address()).build();
        clients.add(opened);
        return opened;
    }

    @AfterEach
    void close() {
        clients.forEach(each -> each.close(Duration.ZERO));
        node.close();
    }

    @Test
    void aWaiterGetsTheLockWhenItsHolderReleasesIt() {
        LockGrant first = client.lock("a").acquire();
        CompletableFuture<LockGrant> second = newClient().lock("a").acquireAsync();
        assertThat(second).isNotDone();
        first.release();
        assertThat(second)
                .succeedsWithin(Patience.LONG)
                .satisfies(grant -> assertThat(grant.token()).isGreaterThan(first.token()));
    }

    @Test
    void allKindsOfLocksAreServedFromTheStart() {
        assertThat(client.semaphore("permits", 2).tryAcquire(1, Duration.ZERO)).isPresent();
        assertThat(client.latch("latch", 1).remaining()).isEqualTo(1);
        assertThat(client.lockSet("a", "b").tryAcquire(Duration.ZERO)).isPresent();
    }

    @Test
    void locksOutliveAnOutageThatIsShorterThanTheLease() {
        LockGrant grant = client.lock("a").acquire();
        RaftLockClient impatient = impatientClient();
        node.stop();
        assertThatThrownBy(() -> impatient.describe("a"))
                .isInstanceOf(ClusterUnavailableException.class);
        node.restart();
        assertThat(client.describe("a")).isPresent();
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void anEndedSessionLosesItsLocks() throws Exception {
        LockGrant grant = client.lock("a").acquire();
        assertThat(node.endSession(client.sessionId().orElseThrow())).isTrue();
        assertThat(grant.lost().toCompletableFuture().get(Patience.SECONDS, TimeUnit.SECONDS))
                .isEqualTo(LossReason.SESSION_EXPIRED);
        assertThat(newClient().lock("a").tryAcquire(Duration.ZERO)).isPresent();
    }

    @Test
    void aSilentClientLosesItsSessionToo() throws Exception {
        RaftLockClient silent = open(RaftLockClient.builder().sessionTtl(Duration.ofSeconds(1)));
        LockGrant grant = silent.lock("a").acquire();
        node.stop();
        assertThat(grant.lost().toCompletableFuture().get(Patience.SECONDS, TimeUnit.SECONDS))
                .isEqualTo(LossReason.LEASE_RAN_OUT);
        node.restart();
        assertThat(client.lock("a").tryAcquire(Patience.LONG)).isPresent();
    }

    @Test
    void aChangeTakesEffectThoughItsAnswerIsLost() {
        DistributedLatch latch = impatientClient().latch("a", 2);
        node.stopBeforeNextAnswer();
        assertThatThrownBy(latch::countDown).isInstanceOf(OutcomeUnknownException.class);
        node.restart();
        assertThat(client.latch("a", 2).remaining()).isEqualTo(1);
    }

    @Test
    void aDelayedClusterGrantsLate() {
        client.lock("warm").acquire().release();
        node.delay(Duration.ofMillis(300));
        long startNanos = System.nanoTime();
        Optional<LockGrant> grant = client.lock("a").tryAcquire(Duration.ofSeconds(5));
        assertThat(grant).isPresent();
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isGreaterThanOrEqualTo(Duration.ofMillis(300));
    }

    @Test
    void aShortestTimeIsOverWhenTheClockIsMovedOn() {
        AcquireOptions hourly = AcquireOptions.defaults().minHold(Duration.ofMinutes(50));
        client.lock("job").tryAcquire(Duration.ZERO, hourly).orElseThrow().release();
        assertThat(client.lock("job").tryAcquire(Duration.ZERO)).isEmpty();
        node.advance(Duration.ofMinutes(50));
        assertThat(client.lock("job").tryAcquire(Duration.ZERO)).isPresent();
    }
}
