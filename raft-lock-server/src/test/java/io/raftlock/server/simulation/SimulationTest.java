package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Draws schedules from seeds and runs them. A failure names its seeds. With these arguments {@code
 * scripts/test} replays one, or runs many more, and nothing else:
 *
 * <pre>
 * -Dsimulation.seed=SEED -Dsimulation.trace=true SELECT
 * -Psim -Dschedules=100000 -Dsimulation.first=5000 SELECT
 *
 * SELECT: -pl raft-lock-server -am -Dtest=SimulationTest -Dsurefire.failIfNoSpecifiedTests=false
 *     -Djacoco.haltOnFailure=false
 * </pre>
 */
class SimulationTest {
    private static final int MAX_FAILURES = 20;
    private static final int SEEDS_PER_LOAD = 5;
    private static final int SCHEDULES_PER_LINE = 1_000;

    /** Fewer schedules may miss a rare feature. */
    private static final int ENOUGH_FOR_ALL_FEATURES = 300;

    private final Map<Feature, Long> exercised = new EnumMap<>(Feature.class);
    private final List<String> failures = new ArrayList<>();
    private long steps;
    private long entries;
    private long grants;
    private long trueMillis;

    @Test
    void randomFaultsBreakNoPromise() {
        Long only = Long.getLong("simulation.seed");
        if (only != null) {
            System.out.println(only + ": " + Schedule.withTraits(only));
            System.out.println(Simulation.run(Schedule.withTraits(only)));
            runLoad(only);
            return;
        }
        long schedules = Long.getLong("simulation.schedules", 500);
        long first = Long.getLong("simulation.first", 1);
        long startNanos = System.nanoTime();
        for (long done = 1; done <= schedules && failures.size() < MAX_FAILURES; done++) {
            run(first + done - 1);
            if (done % SCHEDULES_PER_LINE == 0 || done == schedules) {
                report(done, startNanos);
            }
        }
        System.out.println("simulation: exercised " + exercised);
        assertThat(failures).as("replay with -Dsimulation.seed=SEED").isEmpty();
        if (schedules >= ENOUGH_FOR_ALL_FEATURES) {
            assertThat(exercised).containsOnlyKeys(Feature.values());
        }
    }

    @Test
    void aLocalHoldMayRefuseATryOnASlowLoopWhileAReleaseIsLost() {
        assertThat(Simulation.run(Narrowed.LOST_RELEASES.schedule(1_042_961)).grants())
                .isPositive();
    }

    @Test
    void aTokenIsNotCurrentWhileAStalledDiskHoldsUpItsRelease() {
        assertThat(Simulation.run(Schedule.withTraits(2_088_892)).grants()).isPositive();
    }

    @Test
    void aForcedReleaseThatIsCommittedLateStillWaitsForItsHolder() {
        assertThat(Simulation.run(Schedule.withTraits(3_020_348)).grants()).isPositive();
    }

    @Test
    void aLateAnswerToAnAbandonedOpenLeavesTheConnectionToItsSession() {
        assertThat(Simulation.run(Narrowed.LATE_GRANTS.schedule(7_008_099)).grants()).isPositive();
    }

    @Test
    void aKeepAliveOnAConnectionThatWasLeftEndsTheSuspicion() {
        assertThat(Simulation.run(Schedule.withTraits(6_003_586)).grants()).isPositive();
    }

    private void run(long seed) {
        try {
            Simulation.Result result = Simulation.run(Schedule.withTraits(seed));
            runLoad(seed);
            steps += result.steps();
            entries += result.entries();
            grants += result.grants();
            trueMillis += result.trueNanos() / 1_000_000;
            result.exercised()
                    .forEach((feature, count) -> exercised.merge(feature, count, Long::sum));
        } catch (Violation violation) {
            String failure = "seed %d: %.400s".formatted(seed, violation.getMessage());
            failures.add(failure);
            System.out.println("simulation: " + failure);
        }
    }

    private static void runLoad(long seed) {
        if (seed % SEEDS_PER_LOAD == 0) {
            List<Load> loads = List.of(Load.values());
            loads.get(Math.floorMod(seed / SEEDS_PER_LOAD, loads.size())).run(seed);
        }
    }

    private void report(long schedules, long startNanos) {
        System.out.printf(
                "simulation: %,d schedules, %d failed, %,d steps, %,d entries, %,d grants,"
                        + " %,d s simulated in %,d ms%n",
                schedules,
                failures.size(),
                steps,
                entries,
                grants,
                trueMillis / 1_000,
                (System.nanoTime() - startNanos) / 1_000_000);
    }
}
