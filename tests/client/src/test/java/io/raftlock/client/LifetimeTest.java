package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Lifetimes and deletion of latches and resizes, as far as the client decides by itself. */
class LifetimeTest extends SimulatedClient {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void aLifetimeIsPositiveAndAtMostTenYears() {
        for (Duration wrong :
                new Duration[] {Duration.ZERO, HOUR.negated(), Duration.ofDays(3_700)}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> client.latch("l", 1).countDown(1, wrong));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> client.semaphore("s", 1).resize(2, wrong));
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.latch("l", 1).countDown(0, HOUR));
    }

    @Test
    void anOldClusterRefusesThemClearly() throws Exception {
        cluster.version = 2;
        DistributedLatch latch = client.latch("l", 2);
        DistributedSemaphore semaphore = client.semaphore("s", 1);
        assertTooOld(thread, () -> latch.countDown(1, HOUR), "set a lifetime for \"l\"");
        assertTooOld(thread, latch::delete, "delete the latch \"l\"");
        assertTooOld(thread, () -> semaphore.resize(2, HOUR), "set a lifetime for \"s\"");
        assertTooOld(thread, semaphore::resetPermits, "reset the semaphore \"s\"");
        assertThat(thread.call(latch::remaining)).isEqualTo(2);
    }

    private static void assertTooOld(Caller thread, Runnable call, String action) {
        assertThatThrownBy(() -> thread.run(call))
                .cause()
                .hasMessage("the cluster is too old to " + action + "; upgrade all its nodes")
                .satisfies(refusedWith(RefusalCode.INCOMPATIBLE));
    }
}
