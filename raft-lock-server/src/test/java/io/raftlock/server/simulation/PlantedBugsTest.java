package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.mutation.Mutation;
import io.raftlock.server.Effort;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** A simulation that finds no bug proves nothing until it has found some. */
class PlantedBugsTest {
    private static final int SCHEDULES = 10_000;

    /**
     * The bugs that CI searches for: foreign nodes, retries, sessions, snapshots, restores,
     * exclusion, leases, tokens, early hand-over and sessions that operators end.
     */
    static Set<Mutation> sample() {
        return EnumSet.of(
                Mutation.THE_CLUSTER_ID_IS_NOT_CHECKED,
                Mutation.REQUESTS_ARE_NOT_REMEMBERED,
                Mutation.KEEP_ALIVES_ARE_CONFIRMED_WITHOUT_A_MAJORITY,
                Mutation.A_SNAPSHOT_FORGETS_WHO_WAITS,
                Mutation.A_RESTORED_CLUSTER_SERVES_AT_ONCE,
                Mutation.A_SEMAPHORE_GRANTS_A_PERMIT_TOO_MANY,
                Mutation.A_LEASE_IS_COUNTED_FROM_THE_ANSWER,
                Mutation.A_SPARE_TOKEN_IS_USED_TWICE,
                Mutation.A_LOCK_IS_HANDED_OVER_BELOW_THE_FLOOR,
                Mutation.A_QUERY_OVERTAKES_A_HAND_OVER,
                Mutation.AN_ENDING_SESSION_IS_RENEWED,
                Mutation.AN_OPERATOR_ENDS_A_SESSION_AT_ONCE,
                Mutation.NO_LEADER_STARTS_A_DEADLINE);
    }

    static Set<Mutation> others() {
        return EnumSet.complementOf(EnumSet.copyOf(sample()));
    }

    @ParameterizedTest
    @MethodSource("others")
    @Tag("long")
    void everyOtherBugIsFound(Mutation bug) throws Exception {
        aPlantedBugIsFound(bug);
    }

    @ParameterizedTest
    @MethodSource("sample")
    void aPlantedBugIsFound(Mutation mutation) throws Exception {
        MutatedServer server = MutatedServer.with(mutation.changes());
        Narrowed schedules = Narrowed.bestFor(mutation);
        int needed = 0;
        Optional<String> found = Optional.empty();
        while (found.isEmpty() && needed < SCHEDULES) {
            needed++;
            found = server.run(schedules, needed);
        }
        System.out.printf(
                "simulation: %s in %s schedule %d: %.120s%n",
                mutation, schedules, needed, found.orElse("not found"));
        assertThat(found).isPresent();
    }

    /** What finds the bugs finds nothing in the same schedules without them. */
    @ParameterizedTest
    @MethodSource("schedulesOfSample")
    void withoutABugNothingIsFound(Narrowed schedules) {
        for (int seed = 1; seed <= Effort.scale(15); seed++) {
            assertThat(Simulation.run(schedules.schedule(seed)).grants()).isNotNegative();
        }
    }

    static Set<Narrowed> schedulesOfSample() {
        return EnumSet.copyOf(sample().stream().map(Narrowed::bestFor).toList());
    }

    static Set<Narrowed> otherSchedules() {
        return EnumSet.complementOf(EnumSet.copyOf(schedulesOfSample()));
    }

    @ParameterizedTest
    @MethodSource("otherSchedules")
    @Tag("long")
    void norIsAnythingFoundInTheOtherSchedules(Narrowed schedules) {
        withoutABugNothingIsFound(schedules);
    }
}
