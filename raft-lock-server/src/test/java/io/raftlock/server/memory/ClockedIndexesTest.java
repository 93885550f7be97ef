package io.raftlock.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.lock.LogPosition;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;

class ClockedIndexesTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00.123456789Z");

    /** Advances by a microsecond per reading, so a log could write a million entries a second. */
    private long nanos;

    private ClockedIndexes newLog() {
        return new ClockedIndexes(() -> START.plusNanos(nanos), () -> nanos += 1_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 200_000})
    void aLaterLogHasHigherTokensHoweverBusyTheEarlierOneWas(int entries) {
        ClockedIndexes earlier = newLog();
        long last = 0;
        for (int i = 0; i < entries; i++) {
            last = earlier.applyAsLong(last);
        }
        long first = newLog().applyAsLong(0);
        assertThat(LogPosition.of(first, 0).value())
                .isGreaterThan(LogPosition.of(last, LogPosition.MAX_BATCH - 1).value());

        earlier.skipToClock();
        assertThat(earlier.applyAsLong(last)).isGreaterThan(first);
    }
}
