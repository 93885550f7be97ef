package io.raftlock.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Random;

class BackoffTest {
    @Test
    void pausesGrowToTheirBoundWithJitterAndStartAgain() {
        Backoff backoff = new Backoff(100, 1_000, 2, new Random(3));
        long[] bounds = {100, 200, 400, 800, 1_000, 1_000};
        for (long bound : bounds) {
            assertThat(backoff.nextNanos()).isBetween(bound / 2, bound);
        }
        backoff.reset();
        assertThat(backoff.nextNanos()).isBetween(50L, 100L);
    }
}
