package io.raftlock.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class ClusterClockTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final ClusterClock clock = new ClusterClock();

    @Test
    void itGoesOnFromTheLastStampAndStandsStillWhileNobodyLeads() {
        clock.start(3, 500, 10 * SECOND);
        assertThat(clock.millis(11 * SECOND)).isEqualTo(1_500);
        clock.stop(12 * SECOND);
        assertThat(clock.millis(99 * SECOND)).isEqualTo(2_500);
        clock.start(4, 1_000, 100 * SECOND);
        assertThat(clock.millis(101 * SECOND)).isEqualTo(2_000);
    }

    @Test
    void itStandsStillUntilEveryPauseHasEndedEvenInANewTerm() {
        clock.start(3, 500, 10 * SECOND);
        clock.pause(11 * SECOND);
        clock.pause(12 * SECOND);
        clock.resume(13 * SECOND);
        assertThat(clock.millis(14 * SECOND)).isEqualTo(1_500);
        clock.stop(15 * SECOND);
        clock.start(4, 1_500, 16 * SECOND);
        clock.resume(17 * SECOND);
        assertThat(clock.millis(18 * SECOND)).isEqualTo(2_500);
    }

    @Test
    void itDoesNotGoBackForACallerThatWasDelayed() {
        clock.start(3, 500, 10 * SECOND);
        assertThat(clock.millis(12 * SECOND)).isEqualTo(2_500);

        clock.pause(11 * SECOND);
        assertThat(clock.millis(13 * SECOND)).isEqualTo(2_500);
    }

    /** As after a failed leadership transfer: entries with later stamps may be in flight. */
    @Test
    void itDoesNotGoBackWhenATermGoesOn() {
        clock.start(3, 500, 10 * SECOND);
        clock.stop(12 * SECOND);
        clock.start(3, 500, 13 * SECOND);
        assertThat(clock.millis(14 * SECOND)).isEqualTo(3_500);
    }
}
