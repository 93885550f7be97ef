package io.raftlock.chaos.checker;

import static io.raftlock.chaos.checker.RunFixture.MILLI;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** Client A on host c1 loses its session at 39 s. Times are in milliseconds. */
class KeptLocksCheckTest {
    private final RunFixture run = new RunFixture();

    @BeforeEach
    void loseASession() {
        List.of("n1", "n2", "n3").forEach(node -> start(node, 0, 1_000));
        run.event(new Event.ClientStarted(0, "c1", "A", "TWO_NODES", 1));
        run.event(new Event.SessionSeen(39_000 * MILLI, "A", "LOST", 1, ""));
    }

    @Test
    void aLossWithoutAFaultIsAViolation() {
        assertThat(violations("n2,n3")).hasSize(1);
    }

    @Test
    void otherClientsAreNotJudged() {
        run.event(new Event.Noted(0, Event.Noted.REACH, "c2", "n2"));

        assertThat(new KeptLocksCheck().check(run.evidence())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'n2,n3', KILL, n1, 1",
        "'n2,n3', PAUSE, n2, 1",
        "'n1,n2', UNREACHABLE, n1, 1",
        "n2, ISOLATE, n1, 1",
        "n2, PAUSE, n2, 0",
        "'n2,n3', KILL, n1 n2, 0",
        "'n2,n3', SLOW_DISK, n1, 0",
        "'n2,n3', PAUSE, c1, 0",
        "'n2,n3', CLIENT_CUT, c2, 1"
    })
    void aCrashPauseOrCutOfOneNodeIsNoExcuseIfTheClientReachesAnother(
            String reached, String kind, String targets, int violations) {
        run.fault(0, kind, targets, 30_000, 42_000, "yes");

        assertThat(violations(reached)).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"20000, 22000, 1", "20001, 22000, 0", "20000, 29500, 1", "20000, 31000, 0"})
    void faultsMustBeATtlApartAndNotOverlap(long began, long ended, int violations) {
        run.fault(0, "PAUSE", "n3", began, ended, "yes");
        run.fault(1, "KILL", "n1", 30_000, 32_000, "yes");

        assertThat(violations("n2,n3")).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"n3, 29000, 1", "n3, 31000, 0", "n1, 31000, 1"})
    void anotherNodeThatIsStillStartingIsASecondFault(String node, long ready, int violations) {
        start(node, 20_000, ready);
        run.fault(0, "KILL", "n1", 30_000, 32_000, "yes");

        assertThat(violations("n2,n3")).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"n2, 0", "n3, 1"})
    void theOnlyNodeThatTheClientReachesMustHaveStarted(String reached, int violations) {
        start("n2", 20_000, 35_000);

        assertThat(violations(reached)).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"1000, 1", "1001, 0"})
    void aLongStallOfTheMachineIsAnExcuse(long millis, int violations) {
        run.event(new Event.MachineStalled(31_000 * MILLI, Event.Part.DISK, millis * MILLI));

        assertThat(violations("n2,n3")).hasSize(violations);
    }

    @Test
    void failingNamesAreNoExcuse() {
        run.fault(0, "NAME_FAILURE", "n1 n2 n3 c1", 27_000, 42_000, "yes");
        run.fault(1, "KILL", "n1", 30_000, 32_000, "yes");

        assertThat(violations("n2,n3")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"29000, 1", "31000, 0"})
    void aNodeThatStartsWithoutNamesIsStartingUntilTheyReturn(long returned, int violations) {
        run.fault(0, "NAME_FAILURE", "n1 n2 n3 c1", 15_000, returned, "yes");
        start("n3", 20_000, 22_000);
        run.fault(1, "KILL", "n1", 30_000, 32_000, "yes");

        assertThat(violations("n2,n3")).hasSize(violations);
    }

    @Test
    void lossesBeforeTheEndOfAnUpgradeAreNotJudged() {
        run.event(new Event.Noted(40_000 * MILLI, Event.Noted.REACH, "c1", "n2,n3"));

        assertThat(new KeptLocksCheck().check(run.evidence())).isEmpty();
    }

    private void start(String node, long at, long ready) {
        run.event(new Event.NodeStarted(at * MILLI, node, 1, 1));
        run.seenWell(node, "FOLLOWER", ready);
    }

    private List<Violation> violations(String reached) {
        run.event(new Event.Noted(0, Event.Noted.REACH, "c1", reached));
        return new KeptLocksCheck().check(run.evidence());
    }
}
