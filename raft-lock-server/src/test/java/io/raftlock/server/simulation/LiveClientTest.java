package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Effort;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/**
 * A live client keeps its locks. With a TTL of at least 10 s, default timeouts and a round trip of
 * up to 1 s, one crash, pause or cut per TTL costs a client no lock, if its used or spare
 * connection leads to a node that reaches the leader or its successor. A round trip that jumps to 3
 * s, with no other fault, costs none either.
 *
 * <p>Takes the properties of {@link SimulationTest}, and runs a tenth as many seeds, except under
 * heavy load.
 */
class LiveClientTest {
    private static final int SCHEDULES_PER_SEED = 10;
    private static final int MAX_FAILURES = 20;

    /** One of these takes as long as fifty seeds of another scenario. */
    private static final int HEAVY_SEEDS = 50;

    @Test
    void oneFaultPerTtlCostsNoLock() {
        runSeedsOf(ReachScenario.ONE_FAULT_PER_TTL);
    }

    @Test
    void aClientThatIsCutFromTheLeaderKeepsItsLockAndReturns() {
        runSeedsOf(ReachScenario.CUT_FROM_LEADER);
    }

    @Test
    void aClientBehindABalancerDoesNotStayRelayed() {
        runSeedsOf(ReachScenario.BALANCER_PICKS_FOLLOWERS);
    }

    @Test
    void aRoundTripThatJumpsToThreeSecondsCostsNoLock() {
        runSeedsOf(ReachScenario.ROUND_TRIP_JUMPS);
    }

    @Test
    void aSlowLeaderMovesAClientAtMostOncePerKeepAlivePeriod() {
        runSeedsOf(ReachScenario.SLOW_LEADER);
    }

    @Test
    void aKeepAliveDoesNotWaitBehindItsOwnClientsBatch() {
        runSeedsOf(ReachScenario.HEAVY_LOAD, Effort.scale(HEAVY_SEEDS));
    }

    @Test
    void aLateAttachDoesNotTakeThePushes() {
        runSeedsOf(ReachScenario.LATE_ATTACH);
    }

    @Test
    void aLateOpenSessionDoesNotTakeThePushes() {
        runSeedsOf(ReachScenario.LATE_OPEN_SESSION);
    }

    @Test
    void aLateOpenSessionStillRenewsTheSession() {
        runSeedsOf(ReachScenario.LAST_OPEN_SESSION);
    }

    @Test
    void aDialOnASlowNetworkGetsTheTimeForItsHandshakes() {
        runSeedsOf(ReachScenario.COLD_RECONNECT);
    }

    private static void runSeedsOf(ReachScenario scenario) {
        long schedules = Long.getLong("simulation.schedules", 500);
        runSeedsOf(scenario, Math.max(1, schedules / SCHEDULES_PER_SEED));
    }

    private static void runSeedsOf(ReachScenario scenario, long seeds) {
        Long only = Long.getLong("simulation.seed");
        if (only != null) {
            scenario.run(only);
            return;
        }
        long first = Long.getLong("simulation.first", 1);
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + seeds && failures.size() < MAX_FAILURES; seed++) {
            try {
                scenario.run(seed);
            } catch (Violation violation) {
                failures.add("seed %d: %.400s".formatted(seed, violation.getMessage()));
            }
        }
        assertThat(failures).as("replay with -Dsimulation.seed=SEED").isEmpty();
    }
}
