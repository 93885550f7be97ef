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
    void itStandsStillAtItsLowestLimitEvenInANewTerm() {
        clock.start(3, 500, 10 * SECOND);
        long first = clock.limit(250, 11 * SECOND);
        long second = clock.limit(250, 12 * SECOND);
        assertThat(clock.millis(13 * SECOND)).isEqualTo(1_750);
        clock.lift(first, 13 * SECOND);
        assertThat(clock.millis(14 * SECOND)).isEqualTo(2_000);

        clock.stop(15 * SECOND);
        clock.start(4, 1_900, 16 * SECOND);
        clock.lift(second, 17 * SECOND);
        assertThat(clock.millis(18 * SECOND)).isEqualTo(3_000);
    }

    @Test
    void overlappingLimitsThatAreLiftedInTimeCostNoTime() {
        clock.start(3, 0, 0);
        long earlier = clock.limit(250, 0);
        for (long nanos = 0; nanos < SECOND; nanos += SECOND / 3_000) {
            long later = clock.limit(250, nanos);
            clock.lift(earlier, nanos);
            earlier = later;
        }
        assertThat(clock.millis(SECOND)).isEqualTo(1_000);
    }

    @Test
    void itDoesNotGoBackForACallerThatWasDelayed() {
        clock.start(3, 500, 10 * SECOND);
        assertThat(clock.millis(12 * SECOND)).isEqualTo(2_500);

        clock.stop(11 * SECOND);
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
