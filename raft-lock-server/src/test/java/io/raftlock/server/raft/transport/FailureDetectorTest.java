package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final long START = Long.MAX_VALUE - 5;
    private static final long LEAST = FailureDetector.MIN_TIMEOUT_NANOS;

    private final FailureDetector detector = new FailureDetector();

    @Test
    void aConnectionIsSuspectOnlyAfterACall() {
        assertThat(detector.shouldClose(START + 100 * LEAST)).isFalse();
        detector.callSent(START);
        assertThat(detector.shouldClose(START + LEAST - 1)).isFalse();
        assertThat(detector.shouldClose(START + LEAST)).isTrue();
    }

    @Test
    void theTimeoutStartsWithTheFirstCall() {
        detector.callSent(START);
        detector.callSent(START + LEAST / 2);
        assertThat(detector.shouldClose(START + LEAST)).isTrue();
    }

    @Test
    void anyAnswerResetsTheTimeout() {
        detector.callSent(START);
        detector.answered();
        assertThat(detector.shouldClose(START + LEAST)).isFalse();
        detector.callSent(START + LEAST);
        assertThat(detector.shouldClose(START + 2 * LEAST - 1)).isFalse();
        assertThat(detector.shouldClose(START + 2 * LEAST)).isTrue();
    }

    @Test
    void theTimeoutDoublesWithEachFailedConnection() {
        long now = START;
        long bound = LEAST;
        for (int connection = 0; connection < 10; connection++) {
            detector.callSent(now);
            assertThat(detector.shouldClose(now + bound - 1)).isFalse();
            now += bound;
            assertThat(detector.shouldClose(now)).isTrue();
            assertThat(detector.shouldClose(now)).as("twice").isFalse();
            bound = Math.min(2 * bound, FailureDetector.MAX_TIMEOUT_NANOS);
        }
        assertThat(bound).isEqualTo(FailureDetector.MAX_TIMEOUT_NANOS);
        detector.answered();
        detector.callSent(now);
        assertThat(detector.shouldClose(now + LEAST)).isTrue();
    }
}
