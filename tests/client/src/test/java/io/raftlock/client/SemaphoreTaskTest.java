package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;

/** Tasks that run with a permit. */
class SemaphoreTaskTest extends ThreadedClient {
    private static final Duration LONG = Duration.ofSeconds(Patience.SECONDS);

    private DistributedSemaphore two;

    @BeforeEach
    void declare() {
        two = client.semaphore("s", 2);
    }

    @Test
    void eachTaskHoldsOnePermitUntilItEnds() throws Exception {
        List<Integer> available = new ArrayList<>();
        two.run(() -> available.add(two.availablePermits()));
        two.run(LONG, () -> available.add(two.availablePermits()));
        available.add(two.call(two::availablePermits));
        available.add(two.call(LONG, () -> two.call(two::availablePermits)));
        assertThat(available).containsExactly(1, 1, 1, 0);
        assertThat(two.availablePermits()).isEqualTo(2);
    }

    @Test
    void anExceptionOfTheTaskIsRethrownAndThePermitReleased() {
        IOException failure = new IOException("paper jam");
        assertThatThrownBy(
                        () ->
                                two.call(
                                        () -> {
                                            throw failure;
                                        }))
                .isSameAs(failure)
                .hasNoSuppressedExceptions();
        assertThat(two.availablePermits()).isEqualTo(2);
    }

    @Test
    void aLossIsThrownUnlessTheTaskFails() {
        IllegalStateException failure = new IllegalStateException("paper jam");
        Runnable failing =
                () -> {
                    assertThatThrownBy(() -> two.run(client::close))
                            .isInstanceOf(LockLostException.class);
                    throw failure;
                };
        assertThatThrownBy(() -> two.run(failing)).isSameAs(failure);
        assertThat(failure.getSuppressed()).singleElement().isInstanceOf(LockLostException.class);
    }

    @Test
    void withoutAPermitTheTaskDoesNotRun() throws Exception {
        LockGrant all = two.acquire(2);
        assertThatThrownBy(() -> two.run(Duration.ZERO, () -> fail("ran")))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("no permit of the semaphore \"s\"");
        all.release();

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> two.run(() -> fail("ran")))
                .isInstanceOf(CancellationException.class);
        assertThat(Thread.interrupted()).isTrue();

        onLoop(cluster::killAll);
        assertThatThrownBy(() -> two.call(Duration.ofMillis(50), () -> fail("ran")))
                .isInstanceOf(ClusterUnavailableException.class);
    }
}
