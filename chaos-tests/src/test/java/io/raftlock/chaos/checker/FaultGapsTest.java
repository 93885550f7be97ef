package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Phase;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Which fault a gap counts against when nodes restart. Times are in milliseconds. */
class FaultGapsTest {
    private final RunFixture run = new RunFixture();

    @BeforeEach
    void startThreeNodes() {
        for (String node : List.of("n1", "n2", "n3")) {
            start(node, 1, 1);
            ready(node, 5);
        }
        run.lock("A", "k", 10, 1_000);
    }

    @Test
    void theElectionAfterAMajorityRestartsDoesNotCountAgainstAClientFault() {
        restartMajority();
        run.fault(1, "stop", "c1", 26_000, 40_000, "yes");
        finishAt(30_600);
        assertThat(gaps()).containsExactly(6_000L, 0L);
    }

    @Test
    void aGapCountsAgainFiveSecondsAfterTheMajorityHasStarted() {
        restartMajority();
        run.fault(1, "stop", "c1", 26_000, 40_000, "yes");
        finishAt(36_000);
        assertThat(gaps()).containsExactly(6_000L, 3_000L);
    }

    @Test
    void aGapCountsAgainAfterTheFirstSuccess() {
        restartMajority();
        run.fault(1, "stop", "c1", 26_000, 40_000, "yes");
        run.lock("A", "l", 1_100, 28_500);
        finishAt(32_000);
        assertThat(gaps()).containsExactly(6_000L, 3_500L);
    }

    @Test
    void overlappingFaultsCountOnlyUntilTheMajorityIsLost() {
        crashN1AndN2();
        ready("n1", 15_000);
        finishAt(17_000);
        assertThat(gaps()).containsExactly(700L, 500L);
    }

    @Test
    void aStartIsAnExcuseForAtMostTwentySeconds() {
        crashN1AndN2();
        run.fault(2, "stop", "c1", 1_300, 40_000, "yes");
        finishAt(30_000);
        assertThat(gaps()).last().isEqualTo(3_000L);
    }

    @Test
    void aNodeThatExitsWhileItStartsDoesNotEndAnOutage() {
        crashN1AndN2();
        run.fault(2, "stop", "c1", 1_300, 40_000, "yes");
        end("n1", 2, 3_000);
        start("n1", 3, 10_000);
        ready("n1", 29_000);
        finishAt(30_000);
        assertThat(gaps()).last().isEqualTo(400L);
    }

    @Test
    void aMinorityThatIsDownIsNoExcuse() {
        run.fault(0, "kill", "n1", 1_000, 2_000, "yes");
        end("n1", 1, 1_050);
        run.fault(1, "stop", "c1", 1_500, 9_000, "yes");
        finishAt(5_000);
        assertThat(gaps()).containsExactly(4_000L, 3_500L);
    }

    /** Two nodes are killed by one fault, and are running again at 28 s. */
    private void restartMajority() {
        run.fault(0, "kill", "n1,n2", 1_000, 2_000, "yes");
        for (String node : List.of("n1", "n2")) {
            end(node, 1, 1_050);
            start(node, 2, 14_000);
            ready(node, 28_000);
        }
    }

    /** Two faults end one node each. The majority is lost at 1.7 s, and n1 starts at 2 s. */
    private void crashN1AndN2() {
        run.fault(0, "kill", "n1", 1_000, 2_000, "yes");
        run.fault(1, "disk", "n2", 1_200, 2_000, "yes");
        end("n1", 1, 1_050);
        end("n2", 1, 1_700);
        start("n1", 2, 2_000);
    }

    private void start(String node, int life, long millis) {
        run.event(new Event.NodeStarted(millis * RunFixture.MILLI, node, life, 1));
    }

    private void ready(String node, long millis) {
        run.event(
                new Event.NodeSeen(
                        millis * RunFixture.MILLI, node, "FOLLOWER", 1, "", 0, "", 0, 0, 0));
    }

    private void end(String node, int life, long millis) {
        run.event(new Event.NodeEnded(millis * RunFixture.MILLI, node, life, 137, true));
    }

    /** Ends the faults phase with a successful call. */
    private void finishAt(long millis) {
        run.lock("A", "m", 1_100, millis);
        run.phase(Phase.FINAL, millis);
    }

    private List<Long> gaps() {
        return LivenessCheck.longestGaps(run.evidence()).stream().map(Duration::toMillis).toList();
    }
}
