package io.raftlock.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.bench.load.Meter.Measurement;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

class MeasurementTextTest {
    @Test
    void whatIsWrittenIsRead() {
        Measurement measured = measured(1_000, 3_000_000);
        Measurement read = MeasurementText.parse(MeasurementText.of(measured));
        assertThat(read.nanos()).isEqualTo(measured.nanos());
        assertThat(read.acquire()).isEqualTo(measured.acquire());
        assertThat(read.longestWaitNanos()).isEqualTo(1_000);
        assertThat(read.cycle()).isEqualTo(measured.cycle());
        assertThat(read.handOff().getTotalCount()).isZero();
        assertThat(read.renewal()).isEqualTo(measured.renewal());
        assertThat(read.renewal().getTotalCount()).isEqualTo(1);
    }

    @Test
    void cyclesAndRenewalsOfSeveralProcessesAreAddedUp() {
        Measurement one = MeasurementText.parse(MeasurementText.of(measured(1_000, 1_000)));
        Measurement other = MeasurementText.parse(MeasurementText.of(measured(5_000_000)));
        Measurement both = Measurement.merged(List.of(one, other));
        assertThat(both.longestWaitNanos()).isEqualTo(5_000_000);
        assertThat(both.cyclesPerSecond()).isEqualTo(5);
        assertThat(both.acquire().getValueAtPercentile(50)).isEqualTo(1_000);
        assertThat(both.acquire().getMaxValue()).isGreaterThanOrEqualTo(5_000_000);
    }

    @Test
    void thereIsRoomForTheLongestCycleFromTheStart() {
        Measurement read = MeasurementText.parse(MeasurementText.of(measured(1_000)));
        assertThat(read.acquire().getHighestTrackableValue())
                .isGreaterThanOrEqualTo(Meter.LONGEST_NANOS);
        Measurement longest =
                MeasurementText.parse(MeasurementText.of(measured(Meter.LONGEST_NANOS - 500)));
        assertThat(longest.acquire().getMaxValue())
                .isGreaterThanOrEqualTo(Meter.LONGEST_NANOS - 500);
    }

    @Test
    void anotherTextIsNoMeasurement() {
        assertThatThrownBy(() -> MeasurementText.parse("ready")).isInstanceOf(LoadFailure.class);
        assertThatThrownBy(() -> MeasurementText.parse("1 a b c")).isInstanceOf(LoadFailure.class);
    }

    private static Measurement measured(long... acquires) {
        Meter meter = new Meter();
        meter.startMeasuring();
        for (long nanos : acquires) {
            meter.cycle(0, nanos, nanos + 500);
        }
        meter.renewed(700);
        meter.waited(acquires[0]);
        meter.endMeasuring();
        Measurement real = meter.measurement();
        return new Measurement(
                TimeUnit.SECONDS.toNanos(1),
                real.longestWaitNanos(),
                real.acquire(),
                real.cycle(),
                real.handOff(),
                real.renewal());
    }
}
