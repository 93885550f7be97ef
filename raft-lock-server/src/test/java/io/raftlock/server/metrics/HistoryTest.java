package io.raftlock.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

import java.util.TreeMap;
import java.util.stream.IntStream;

class HistoryTest {
    private static final long MILLI = 1_000_000;

    private final Histogram acquires = new Histogram();
    private final History history =
            new History(acquires, new Histogram(), new GroupMetrics(TreeMap::new));

    private Activity.Sample sample(long millis, double granted) {
        history.sample(
                millis,
                millis * MILLI,
                new Activity.Counts(0, 0, 0),
                new History.Totals(granted, 0, 0));
        return history.after(millis - 1).get(0);
    }

    @Test
    void ratesAreOfTheTimeSinceTheSampleBefore() {
        assertThat(sample(1_000, 5_000).perSecond().granted()).isZero();
        assertThat(sample(5_000, 5_100).perSecond().granted()).isEqualTo(25);
    }

    @Test
    void latenciesAreOfWhatHappenedSinceTheSampleBefore() {
        IntStream.range(0, 100).forEach(each -> acquires.record(each < 50 ? MILLI : 70 * MILLI));
        Activity.Latency mixed = sample(1_000, 0).acquire();
        assertThat(mixed.p50()).isCloseTo(0.001, within(1e-9));
        assertThat(mixed.p99()).isCloseTo(0.099, within(1e-9));
        assertThat(sample(2_000, 0).acquire()).isNull();
        acquires.record(Long.MAX_VALUE);
        assertThat(sample(3_000, 0).acquire()).isEqualTo(new Activity.Latency(3600, 3600));
    }

    @Test
    void theOldestSamplesAreDropped() {
        IntStream.rangeClosed(1, History.CAPACITY + 2).forEach(millis -> sample(millis, 0));
        assertThat(history.after(0)).hasSize(History.CAPACITY);
        assertThat(history.after(0).get(0).timeMillis()).isEqualTo(3);
    }

    @Test
    void samplesStayInOrderWhenTheClockIsSetBack() {
        IntStream.of(10, 30, 20).forEach(millis -> sample(millis, 0));
        assertThat(history.after(0))
                .extracting(Activity.Sample::timeMillis)
                .containsExactly(10L, 20L);
    }
}
