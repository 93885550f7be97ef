package io.raftlock.bench.age;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.function.IntToDoubleFunction;

class AgeReportTest {
    private static AgeReport heap(IntToDoubleFunction mibAtSample) {
        AgeReport report = new AgeReport();
        for (int sample = 0; sample < 40; sample++) {
            report.add(Gauge.HEAP, "n1", 20);
            report.add(Gauge.HEAP, "n2", mibAtSample.applyAsDouble(sample));
        }
        return report;
    }

    @Test
    void aSlowLeakOnOneNodeFailsFarBelowTheCeiling() {
        AgeReport report = heap(sample -> 20 + sample / 4.0);

        assertThat(report.isWithinBounds()).isFalse();
        assertThat(report.table().lines().filter(line -> line.contains("FAILED")))
                .singleElement()
                .asString()
                .contains("n2");
    }

    @Test
    void aWarmUpAndASpikeAreNotGrowth() {
        assertThat(heap(sample -> sample == 39 ? 60 : Math.min(30, 3 * sample)).isWithinBounds())
                .isTrue();
    }

    @Test
    void oneSampleAboveTheCeilingFails() {
        assertThat(heap(sample -> sample == 22 ? 65 : 20).isWithinBounds()).isFalse();
    }

    @Test
    void theFirstSampleCanAlreadyBeReported() {
        AgeReport report = new AgeReport();
        report.add(Gauge.THREADS, "Java", 12);

        assertThat(report.table()).contains("| threads | Java | 12 | 12 |");
        assertThat(report.plot(Duration.ofMinutes(1)))
                .contains("threads", "1 min")
                .doesNotContain("NaN");
    }
}
