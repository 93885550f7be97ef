package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Draws schedules from seeds and runs them. A failure names its seed. With these arguments {@code
 * scripts/test} replays one, or runs many more, and nothing else:
 *
 * <pre>
 * -Dsimulation.seed=SEED SELECT
 * -Psim -Dschedules=100000 -Dsimulation.first=5000 SELECT
 *
 * SELECT: -pl raft-lock-server -am -Dtest=SimulationTest -Dsurefire.failIfNoSpecifiedTests=false
 *     -Djacoco.haltOnFailure=false
 * </pre>
 */
class SimulationTest {
    private static final long FIRST_SEED = 1;

    @Test
    void randomFaultsBreakNoPromise() {
        Long only = Long.getLong("simulation.seed");
        if (only != null) {
            System.out.println(only + ": " + Schedule.of(only));
            System.out.println(run(only));
            return;
        }
        long schedules = Long.getLong("simulation.schedules", 500);
        long first = Long.getLong("simulation.first", FIRST_SEED);
        long steps = 0;
        long entries = 0;
        long grants = 0;
        long takes = 0;
        long trueMillis = 0;
        long started = System.nanoTime();
        for (long seed = first; seed < first + schedules; seed++) {
            Simulation.Result result = run(seed);
            steps += result.steps();
            entries += result.entries();
            grants += result.grants();
            takes += result.takes();
            trueMillis += result.trueMillis();
        }
        System.out.printf(
                "simulation: %,d steps in %,d schedules, %,d entries, %,d grants,"
                        + " %,d takes of cached locks, %,d s simulated in %,d ms%n",
                steps,
                schedules,
                entries,
                grants,
                takes,
                trueMillis / 1_000,
                (System.nanoTime() - started) / 1_000_000);
        assertThat(steps).isGreaterThan(10_000);
        assertThat(grants).isGreaterThan(schedules);
        assertThat(takes).isGreaterThan(schedules);
    }

    private static Simulation.Result run(long seed) {
        try {
            return Simulation.run(Schedule.of(seed));
        } catch (AssertionError | RuntimeException broken) {
            throw new AssertionError(
                    "seed %d: %s; replay with -Dsimulation.seed=%d"
                            .formatted(seed, broken.getMessage(), seed),
                    broken);
        }
    }
}
