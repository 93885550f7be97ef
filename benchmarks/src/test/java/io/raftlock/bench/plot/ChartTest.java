package io.raftlock.bench.plot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class ChartTest {
    @Test
    void eachFigureHasADotAndTheMedianAStroke() {
        String svg =
                Chart.dots(
                        "Seconds",
                        List.of(
                                new Chart.Group(
                                        "kill -9",
                                        List.of(
                                                new Chart.Row(
                                                        "raft-lock", List.of(1.0, 2.0, 10.0), true),
                                                new Chart.Row(
                                                        "A & B", List.of(4.0, 5.0), false)))));
        assertThat(svg.lines().filter(line -> line.startsWith("<circle"))).hasSize(5);
        // From 220 for 0 to 820 for 10.
        assertThat(svg)
                .contains("cx=\"280.0\"")
                .contains("cx=\"820.0\"")
                .contains("\"median\" d=\"M340 ")
                .contains("\"median\" d=\"M490 ")
                .contains(">4.50</text>")
                .contains("A &amp; B");
    }

    @Test
    void theScaleHasTenStepsAtMost() {
        assertThat(Chart.tickStep(10)).isEqualTo(1);
        assertThat(Chart.tickStep(10.1)).isEqualTo(2);
        assertThat(Chart.tickStep(17.5)).isEqualTo(2);
        assertThat(Chart.tickStep(0.3)).isEqualTo(0.05);
        assertThat(Chart.tickStep(0)).isPositive();
    }
}
