package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class ProgramsTest {
    @Test
    void aProgramReadsItsInputAndGivesItsOutputs() {
        assertThat(Programs.check(List.of("sh", "-c", "cat; echo two >&2"), "one\n"))
                .isEqualTo("one\ntwo\n");
    }

    @Test
    void aProgramThatFailsIsNamedWithWhatItSaid() {
        assertThatThrownBy(() -> Programs.check(List.of("sh", "-c", "echo sorry; exit 3")))
                .isInstanceOf(ProgramFailedException.class)
                .hasMessage("sh -c echo sorry; exit 3: exit code 3: sorry");
    }

    @Test
    void aProgramThatDoesNotEndIsKilled() {
        long from = System.nanoTime();
        assertThatThrownBy(
                        () ->
                                Programs.run(
                                        Duration.ofMillis(200),
                                        List.of("sleep", "60"),
                                        "",
                                        Map.of()))
                .hasMessageContaining("not over within 200 ms");
        assertThat(System.nanoTime() - from).isLessThan(30_000_000_000L);
    }

    @Test
    void aDescendantThatKeepsTheOutputOpenHoldsNobodyUp() {
        long from = System.nanoTime();
        assertThat(Programs.check(List.of("sh", "-c", "sleep 30 & echo done"))).isEqualTo("done\n");
        assertThat(System.nanoTime() - from).isLessThan(15_000_000_000L);
    }
}
