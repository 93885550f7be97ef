package io.raftlock.client;

import static io.raftlock.client.Failures.lostBy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Tasks that a thread runs under a lock, and the options of its hold. */
class LockedTaskTest extends ThreadedClient {
    private static final AcquireOptions SHORT =
            AcquireOptions.defaults().maxHold(Duration.ofMillis(200));

    private void loseSession() {
        try {
            onLoop(() -> server.expire(client.sessionId().orElseThrow()));
            awaitOnLoop(() -> client.sessionState() == SessionState.LOST);
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    @Test
    void aTaskRunsUnderTheLockWhichIsFreeAfterwards() throws Exception {
        long token = lock.call(() -> lock.fencingToken().value());
        assertThat(token).isPositive();
        lock.run(() -> assertThat(lock.holdCount()).isEqualTo(1));
        assertThat(lock.holdCount()).isZero();
        assertThat(onLoop(() -> server.isHeld("k"))).isFalse();
    }

    @Test
    void whatTheTaskThrowsComesOutAsItIs() throws Exception {
        IOException failure = new IOException("disk");
        assertThatThrownBy(
                        () ->
                                lock.call(
                                        () -> {
                                            throw failure;
                                        }))
                .isSameAs(failure)
                .hasNoSuppressedExceptions();
        assertThat(onLoop(() -> server.isHeld("k"))).isFalse();
    }

    @Test
    void aLossDuringTheTaskIsThrownUnlessTheTaskThrows() {
        assertThatThrownBy(() -> lock.run(this::loseSession)).isInstanceOf(LockLostException.class);
        IllegalStateException failure = new IllegalStateException("half done");
        assertThatThrownBy(
                        () ->
                                lock.run(
                                        () -> {
                                            loseSession();
                                            throw failure;
                                        }))
                .isSameAs(failure)
                .satisfies(
                        thrown ->
                                assertThat(thrown.getSuppressed())
                                        .hasSize(1)
                                        .hasOnlyElementsOfType(LockLostException.class));
    }

    @Test
    void aThreadsHoldEndsAtItsMaxHold() throws Exception {
        lock.lockWith(SHORT);
        assertThat(lock.remaining()).isLessThanOrEqualTo(Duration.ofMillis(200));
        awaitOnLoop(() -> !server.isHeld("k"));
        assertThat(lock.tryAcquire(Duration.ZERO)).isPresent();
        assertThatThrownBy(lock::unlock).satisfies(lostBy(LossReason.MAX_HOLD_REACHED));
    }

    @Test
    void aTimedTryHasOptionsToo() throws Exception {
        assertThat(lock.tryLock(Duration.ofSeconds(9), SHORT.metadata("job"))).isTrue();
        assertThat(client.describe("k").orElseThrow().metadata()).isEqualTo("job");
        while (lock.isHeldByCurrentThread()) {
            LockSupport.parkNanos(1_000_000);
        }
        onLoop(() -> server.strangerLocks("k"));
        assertThat(lock.tryLock(Duration.ofMillis(10), SHORT)).isFalse();
    }
}
