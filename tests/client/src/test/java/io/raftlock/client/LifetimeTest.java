package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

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
}
