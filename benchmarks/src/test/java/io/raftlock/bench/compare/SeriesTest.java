package io.raftlock.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.DoubleStream;

class SeriesTest {
    private static Series of(double... values) {
        Series series = new Series();
        DoubleStream.of(values).forEach(series::add);
        return series;
    }

    @Test
    void theTextLeavesOutliersOut() {
        assertThat(of(90_000, 2_000, 1, 3_000, 1_000).text(0)).isEqualTo("2,000 (1,000 to 3,000)");
    }

    @Test
    void ratiosAreThoseOfTheSameTurn() {
        assertThat(of(2, 40, 9).over(of(1, 20, 90)).median()).isEqualTo(2);
    }
}
