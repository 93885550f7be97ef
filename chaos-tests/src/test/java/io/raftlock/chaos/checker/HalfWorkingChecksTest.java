package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Times are in milliseconds. */
class HalfWorkingChecksTest {
    private final RunFixture run =
            new RunFixture().event(new Event.ClientStarted(0, "c1", "A", "STEADY", 1));

    private void gapUntil(long millis) {
        run.lock("A", "k", 10, 1_000);
        run.lock("A", "l", 1_001, millis);
        run.phase(Event.Phase.FINAL, millis);
    }

    @ParameterizedTest
    @CsvSource({"n1, 6000, 0", "n1, 6001, 1", "n1 n2, 17000, 0", "n1 n2, 17001, 1", "c1, 17000, 0"})
    void grantsResumeWithinFiveSecondsOfAHealthyMajority(
            String targets, long resumed, int violations) {
        run.fault(0, "slow", targets, 1_000, 12_000, "yes");
        gapUntil(resumed);
        assertThat(new ProgressCheck().check(run.evidence())).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"n1, 1", "n1 n2, 0"})
    void aFaultOfOneNodeCostsNoLock(String targets, int violations) {
        run.fault(0, "slow", targets, 1_000, 12_000, "yes");
        gapUntil(2_000);
        run.event(new Event.Believed(2_000 * RunFixture.MILLI, run.lastCall(), true, true));
        assertThat(new ProgressCheck().check(run.evidence())).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"3, n1, 1", "3, n1 n2, 0", "5, n1 n2, 1", "5, n1 n2 n3, 0"})
    void faultsOfAMinorityCostNoSession(int nodes, String targets, int violations) {
        for (int node = 1; node <= nodes; node++) {
            run.event(new Event.NodeStarted(0, "n" + node, 1, node));
        }
        run.fault(0, "slow", targets, 1_000, 12_000, "yes");
        run.event(new Event.SessionSeen(13_000 * RunFixture.MILLI, "A", "LOST", 1, ""));
        gapUntil(2_000);
        assertThat(new ProgressCheck().check(run.evidence())).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({
        "10999, true, true, 0",
        "11000, true, false, 1",
        "11000, false, true, 1",
        "11000, false, false, 0",
        "18001, true, true, 0"
    })
    void aLongOutageIsReported(long at, boolean byPage, boolean byMetric, int violations) {
        run.event(new Event.HealthSeen(at * RunFixture.MILLI, "n2", byPage, byMetric));
        gapUntil(20_000);
        assertThat(new HealthCheck().check(run.evidence())).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "true, false, 1", "false, true, 1"})
    void aRunWithoutAGoodHealthReportIsInvalid(boolean byPage, boolean byMetric, int reasons) {
        run.event(new Event.HealthSeen(0, "n2", byPage, byMetric));
        assertThat(Validity.of(run.evidence()).reasons())
                .filteredOn(reason -> reason.contains("can grant locks"))
                .hasSize(reasons);
    }
}
