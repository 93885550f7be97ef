package io.raftlock.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;

class JudgeTest {
    @Test
    void aStrobeShiftsTheWallClockBothWays() throws IOException {
        assertThat(Judge.clockShifts(NamedSchedules.find("smoke-c")))
                .containsExactly(60_000, -60_000);
    }
}
