package io.raftlock.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.server.Patience;
import io.raftlock.server.TestNodes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Latches, resized semaphores and reservations, with the real client and the real rules. */
class StoredStateClientTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final AcquireOptions OPTIONS = AcquireOptions.defaults();

    private final MemoryNode node;
    private final RaftLockClient client;

    StoredStateClientTest() throws IOException {
        node = new MemoryNode();
        client = newClient(Patience.LONG);
    }

    private RaftLockClient newClient(Duration requestTimeout) {
        return TestNodes.client(node.address()).requestTimeout(requestTimeout).build();
    }

    @AfterEach
    void close() {
        client.close(Duration.ZERO);
        node.close();
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Patience.LONG.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("the condition came true").isNegative();
            LockSupport.parkNanos(1_000_000);
        }
    }

    private void awaitWaiter(String name) {
        await(() -> client.details(name).filter(lock -> lock.waiterCount() == 1).isPresent());
    }

    private Future<Boolean> startAwaiting(DistributedLatch latch) {
        FutureTask<Boolean> waiter = new FutureTask<>(() -> latch.await(HOUR));
        new Thread(waiter).start();
        awaitWaiter(latch.name());
        return waiter;
    }

    private static void assertCancelled(Future<?> waiter) {
        assertThat(waiter)
                .failsWithin(Patience.LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        LockRefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(RefusalCode.CANCELLED));
    }

    @Test
    void requestsAreJudgedByTheNumberInForce() {
        DistributedSemaphore printers = client.semaphore("printers", 3);
        assertThatIllegalArgumentException().isThrownBy(() -> printers.acquire(4));
        printers.resize(5);
        printers.acquire(5).release();
        printers.resize(2);
        assertThatIllegalArgumentException().isThrownBy(() -> printers.acquire(3));
        assertThat(printers.resetPermits()).isTrue();
        assertThat(printers.resetPermits()).isFalse();
        printers.acquire(3).release();
    }

    @Test
    void aResizeRefusesTheWaiterThatNoLongerFits() {
        DistributedSemaphore printers = client.semaphore("printers", 3);
        LockGrant one = printers.acquire();
        CompletableFuture<LockGrant> three = printers.acquireAsync(3, OPTIONS);
        awaitWaiter("printers");
        printers.resize(2);
        assertThat(three)
                .failsWithin(Patience.LONG)
                .withThrowableThat()
                .withCauseInstanceOf(IllegalArgumentException.class);
        assertThat(printers.tryAcquire(Duration.ZERO)).isPresent();
        assertThat(one.isHeld()).isTrue();
    }

    @Test
    void aResizeEndsWithItsLifetime() {
        DistributedSemaphore printers = client.semaphore("printers", 3);
        printers.resize(1, HOUR);
        printers.resize(2);
        assertThatIllegalArgumentException().isThrownBy(() -> printers.acquire(3));
        node.advance(HOUR);
        assertThat(printers.tryAcquire(3, Duration.ZERO)).isPresent();
    }

    @Test
    void readingOrAwaitingALatchStoresNothing() throws InterruptedException {
        DistributedLatch latch = client.latch("import", 2);
        assertThat(latch.remaining()).isEqualTo(2);
        assertThat(latch.await(Duration.ZERO)).isFalse();
        assertThat(latch.delete()).isFalse();
    }

    @Test
    void deletingALatchFailsItsWaiterAndForgetsItsCount() {
        DistributedLatch latch = client.latch("import", 2);
        latch.countDown();
        Future<Boolean> waiter = startAwaiting(latch);
        assertThat(latch.delete()).isTrue();
        assertCancelled(waiter);
        assertThat(latch.remaining()).isEqualTo(2);
    }

    @Test
    void aLatchEndsWithTheLatestLifetimeThatWasNamed() {
        DistributedLatch latch = client.latch("import", 4);
        latch.countDown(1, HOUR);
        latch.countDown(1, HOUR.multipliedBy(2));
        latch.countDown();
        Future<Boolean> waiter = startAwaiting(latch);
        node.advance(HOUR);
        assertThat(latch.remaining()).isOne();
        node.advance(HOUR);
        assertCancelled(waiter);
        assertThat(latch.remaining()).isEqualTo(4);
    }

    @Test
    void aTakeUpThatTimedOutLeavesTheReservation() {
        DetachedHold reservation = client.lock("checkout").acquire().detach(HOUR);
        try (RaftLockClient impatient = newClient(Duration.ofSeconds(1))) {
            impatient.lock("session").run(() -> {});
            node.stopBeforeNextAnswer();
            assertThatThrownBy(() -> impatient.takeUp(reservation))
                    .isInstanceOf(ClusterUnavailableException.class);
            node.restart();
            impatient.close(Patience.LONG);
        }
        assertThat(client.lock("checkout").tryAcquire(Duration.ZERO)).isEmpty();
        assertThat(client.takeUp(reservation)).isPresent();
    }
}
