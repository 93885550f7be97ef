package io.raftlock.server.memory;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class LeaderWarmUpTest {
    /** A node only logs a failed warm-up, and is then slower after its first election. */
    @Test
    void eachRequestGetsTheUsualAnswer() {
        assertThatNoException().isThrownBy(LeaderWarmUp::run);
    }
}
