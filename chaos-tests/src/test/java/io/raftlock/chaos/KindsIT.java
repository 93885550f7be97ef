package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Each kind of lock and of hold, on real nodes, before and after their leader is killed. */
class KindsIT {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private interface Scenario {
        void run(RaftLockClient a, RaftLockClient b) throws Exception;
    }

    private static void withClients(ProcessCluster cluster, Scenario scenario) throws Exception {
        cluster.awaitLeader(Patience.LONG);
        try (RaftLockClient a = client(cluster, "a");
                RaftLockClient b = client(cluster, "b")) {
            // Answered as soon as the leader has heard that all nodes know the new kinds.
            int unused = a.latch("first", 1).countDown();
            scenario.run(a, b);
        }
    }

    private static RaftLockClient client(ProcessCluster cluster, String name) {
        return RaftLockClient.builder().endpoints(cluster.endpoints()).clientName(name).build();
    }

    private static void killLeader(ProcessCluster cluster) {
        NodeProcess leader = cluster.awaitLeader(Patience.LONG);
        leader.kill();
        leader.start();
    }

    @Test
    void whatIsHeldStaysWhenTheLeaderIsKilled() throws Exception {
        ClusterRun.onThreeNodes(
                "kinds",
                List.of(),
                cluster -> withClients(cluster, (a, b) -> holdAndRelease(cluster, a, b)));
    }

    private void holdAndRelease(ProcessCluster cluster, RaftLockClient a, RaftLockClient b)
            throws Exception {
        LockGrant set = a.lockSet("x", "y").acquire();
        DistributedReadWriteLock prices = a.readWriteLock("prices");
        LockGrant reader = prices.readLock().acquire();
        DistributedSemaphore printers = a.semaphore("printers", 1);
        LockGrant permit = printers.acquire();
        DistributedLatch latch = a.latch("ready", 2);
        assertThat(latch.countDown()).isEqualTo(1);
        DetachedHold detached = a.lock("desk").acquire().detach(HOUR);
        a.lock("nightly").acquire(AcquireOptions.defaults().minHold(HOUR)).release();
        CompletableFuture<LockGrant> writer = b.readWriteLock("prices").writeLock().acquireAsync();
        Future<?> awaiting =
                threads.submit(
                        () -> {
                            b.latch("ready", 2).await();
                            return null;
                        });

        killLeader(cluster);

        for (String taken : List.of("x", "y", "desk", "nightly")) {
            assertThat(b.lock(taken).tryAcquire(Duration.ZERO)).as(taken).isEmpty();
        }
        assertThat(b.semaphore("printers", 1).tryAcquire(Duration.ZERO)).isEmpty();
        LockDetails details = b.details("prices").orElseThrow();
        assertThat(details.holders()).extracting(user -> user.clientName()).containsExactly("a");
        assertThat(details.waiters()).extracting(user -> user.clientName()).containsExactly("b");
        assertThat(writer).isNotDone();

        printers.resize(2);
        assertThat(b.semaphore("printers", 1).tryAcquire(Duration.ZERO)).isPresent();
        assertThat(latch.countDown()).isZero();
        awaiting.get(Patience.LONG.toSeconds(), TimeUnit.SECONDS);
        reader.release();
        assertThat(writer.get(Patience.LONG.toSeconds(), TimeUnit.SECONDS).isHeld()).isTrue();
        set.release();
        permit.release();
        assertThat(b.lockSet("y", "x").tryAcquire(Duration.ZERO)).isPresent();
        LockGrant taken = b.takeUp(DetachedHold.parse(detached.toText())).orElseThrow();
        assertThat(taken.token()).isGreaterThan(detached.token());
        assertThat(a.takeUp(detached)).isEmpty();
    }

    @Test
    void threadsThatWaitForEachOtherAreToldWhoHoldsWhat() throws Exception {
        ClusterRun.onThreeNodes(
                "deadlock", List.of(), cluster -> withClients(cluster, this::waitForEachOther));
    }

    private void waitForEachOther(RaftLockClient a, RaftLockClient b) throws Exception {
        CyclicBarrier both = new CyclicBarrier(2);
        Future<?> first = threads.submit(() -> lockBoth(a, "one", "two", both));
        Future<?> second = threads.submit(() -> lockBoth(b, "two", "one", both));
        List<Future<?>> results = List.of(first, second);
        int refused = 0;
        for (Future<?> result : results) {
            try {
                result.get(Patience.LONG.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException failure) {
                refused++;
                assertThat(failure.getCause())
                        .isInstanceOf(LockRefusedException.class)
                        .hasMessageContainingAll("one", "two", "is held by this owner")
                        .extracting(thrown -> ((LockRefusedException) thrown).code())
                        .isEqualTo(RefusalCode.DEADLOCK);
            }
        }
        assertThat(refused).isEqualTo(1);
    }

    private static Object lockBoth(
            RaftLockClient client, String outer, String inner, CyclicBarrier both)
            throws Exception {
        DistributedLock first = client.lock(outer);
        first.lock();
        try {
            both.await();
            client.lock(inner).run(() -> {});
            return true;
        } finally {
            first.unlock();
        }
    }
}
