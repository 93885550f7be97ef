package io.raftlock.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;

class LogThrottleTest {
    @ParameterizedTest
    @ValueSource(longs = {-100, 0, Long.MAX_VALUE})
    void oneMessagePassesPerIntervalWhereverTheClockStarts(long startNanos) {
        LogThrottle throttle = new LogThrottle(Duration.ofNanos(10));

        assertThat(throttle.isDue(startNanos)).isTrue();
        assertThat(throttle.tryAcquire(startNanos)).isTrue();
        assertThat(throttle.tryAcquire(startNanos + 9)).isFalse();
        assertThat(throttle.tryAcquire(startNanos + 10)).isTrue();
    }
}
