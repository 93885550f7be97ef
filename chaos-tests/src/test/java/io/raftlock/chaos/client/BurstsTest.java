package io.raftlock.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.stream.LongStream;

class BurstsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 20, 100})
    void clientsWorkForTheirShareOfTheTimeAndEachPauseEndsInABurst(int percent) {
        Bursts bursts = new Bursts(percent);

        assertThat(LongStream.range(-2_000, 2_000).map(millis -> millis * 1_000_000))
                .allMatch(now -> bursts.pauseNanos(now + bursts.pauseNanos(now)) == 0)
                .filteredOn(now -> bursts.pauseNanos(now) == 0)
                .hasSize(40 * percent);
    }
}
