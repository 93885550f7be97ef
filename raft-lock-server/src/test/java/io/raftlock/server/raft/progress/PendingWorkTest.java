package io.raftlock.server.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PendingWorkTest {
    private final PendingWork work = new PendingWork();

    @ParameterizedTest
    @CsvSource({
        "true, false, 9, 9, 9, 9, SYNC, 0",
        "true, false, 9, 8, 9, 9, SYNC, 3000",
        "true, true, 9, 8, 8, 8, SYNC, 3000",
        "true, true, 9, 9, 8, 8, COMMIT, 3000",
        "false, false, 9, 9, 8, 8, SYNC, 0",
        "true, true, 9, 9, 9, 8, APPLY, 3000",
        "true, true, 9, 9, 9, 9, APPEND, 3000"
    })
    void workAgesAtTheStageWhereItStands(
            boolean isLeader,
            boolean hasProposals,
            long appended,
            long synced,
            long committed,
            long applied,
            Delay.Stage stage,
            long millis) {
        Sample sample = sample(isLeader, hasProposals, appended, synced, committed, applied);
        assertThat(work.delay(sample, 0, 1_000).millis()).isZero();
        assertThat(work.delay(sample, 0, 4_000)).isEqualTo(new Delay(stage, millis));
    }

    private static Sample sample(
            boolean isLeader,
            boolean hasProposals,
            long appended,
            long synced,
            long committed,
            long applied) {
        return new Sample(
                1, isLeader, isLeader, 0, hasProposals, appended, synced, committed, applied);
    }

    @Test
    void aLongReplayIsNoDelay() {
        for (int second = 0; second < 60; second++) {
            assertThat(
                            work.delay(
                                            sample(true, true, 900, 900, 900, second),
                                            0,
                                            1_000L * second)
                                    .millis())
                    .isZero();
        }
    }

    @Test
    void aDiskThatMovesButFallsBehindIsDelayed() {
        long millis = 0;
        for (long second = 0; second <= 10; second++) {
            long end = 1_000 * second;
            millis =
                    work.delay(sample(true, false, end, end / 4, end, end), 0, 1_000 * second)
                            .millis();
        }
        assertThat(millis).isEqualTo(7_000);
    }

    @ParameterizedTest
    @CsvSource({"1000, false", "2000, true", "3000, true"})
    void commitsThatEachTakeSecondsAreTooSlow(long syncMillis, boolean isTooSlow) {
        for (long now = 0; now <= 8_000; now += ProgressWatch.INTERVAL_MILLIS) {
            long done = now / syncMillis;
            assertThat(work.delay(sample(true, true, done + 1, done, done, done), 0, now).millis())
                    .isLessThan(syncMillis);
        }
        assertThat(work.slowCommitPeriodMillis() >= Fitness.STALLED_MILLIS).isEqualTo(isTooSlow);
    }

    @Test
    void slowCommitsEndWithAQuickOneAndNotWithAPause() {
        SlowCommits commits = new SlowCommits();
        commits.observe(1, 6_000, 10_000);
        for (long now = 10_200; now < 15_000; now += ProgressWatch.INTERVAL_MILLIS) {
            commits.observe(2, 0, now);
        }
        assertThat(commits.slowPeriodMillis()).isEqualTo(6_000);

        commits.observe(3, 0, 15_000);
        assertThat(commits.slowPeriodMillis()).isZero();
    }
}
