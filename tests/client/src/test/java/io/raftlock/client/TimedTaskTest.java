package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Waits with a time limit, and how they tell a taken lock from an outage. */
class TimedTaskTest extends ThreadedClient {
    private static final Duration LONG = Duration.ofSeconds(Patience.SECONDS);
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration ENOUGH_TO_QUEUE = Duration.ofSeconds(2);
    private static final AcquireOptions FAILING = AcquireOptions.defaults().failIfUnavailable();

    @Test
    void aTaskRunsUnderAFreeLock() throws Exception {
        assertThat(lock.call(LONG, lock::holdCount)).isEqualTo(1);
        lock.run(LONG, () -> assertThat(lock.isHeldByCurrentThread()).isTrue());
        assertThat(onLoop(() -> server.isHeld("k"))).isFalse();
        assertThat(lock.tryLock(LONG)).isTrue();
    }

    @Test
    void aTakenLockIsATimeout() throws Exception {
        onLoop(() -> server.strangerLocks("k"));
        assertThat(lock.tryLock(Duration.ZERO)).isFalse();
        CompletableFuture<Optional<LockGrant>> async =
                lock.tryAcquireAsync(ENOUGH_TO_QUEUE, FAILING);
        assertThatThrownBy(() -> lock.run(ENOUGH_TO_QUEUE, () -> fail("ran")))
                .isInstanceOf(TimeoutException.class)
                .hasMessage("the lock \"k\" was still held by another owner after 2 s");
        assertThat(async.get()).isEmpty();
    }

    @Test
    void anOutageIsNoTimeout() throws Exception {
        onLoop(cluster::killAll);
        assertThatThrownBy(() -> lock.call(SHORT, () -> fail("ran")))
                .isInstanceOf(ClusterUnavailableException.class);
        assertThatThrownBy(() -> lock.tryAcquireAsync(SHORT, FAILING).get())
                .hasCauseInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    @Tag("slow")
    void anOutageDuringTheWaitIsNoTimeoutEither() throws Exception {
        onLoop(() -> server.strangerLocks("k"));
        CompletableFuture<QueuePosition> queued = new CompletableFuture<>();
        CompletableFuture<Optional<LockGrant>> wait =
                lock.tryAcquireAsync(
                        ENOUGH_TO_QUEUE.multipliedBy(2), FAILING.onProgress(queued::complete));
        CompletableFuture.anyOf(queued, wait).get();
        onLoop(cluster::killAll);
        assertThatThrownBy(wait::get).hasCauseInstanceOf(ClusterUnavailableException.class);
    }
}
