package io.raftlock.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.LogLines;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class JoinProgressTest {
    @AutoClose private final LogLines log = new LogLines(JoinProgress.class);
    private final JoinProgress progress = new JoinProgress("n4", 0);

    @Test
    void aJoinThatStandsStillIsReportedAfterTenSecondsAndThenOnceAMinute() {
        for (int second = 0; second < 130; second++) {
            progress.check(0, () -> "a reason", TimeUnit.SECONDS.toNanos(second));
        }

        assertThat(log.lines())
                .containsExactly(
                        "The join of n4 has made no progress for 10 s: a reason",
                        "The join of n4 has made no progress for 70 s: a reason");
    }

    @Test
    void aSlowJoinIsNotReported() {
        for (int second = 0; second < 130; second++) {
            progress.check(second / 9, () -> "a reason", TimeUnit.SECONDS.toNanos(second));
        }

        assertThat(log.lines()).isEmpty();
    }
}
