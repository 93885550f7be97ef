package io.raftlock.server.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.raft.progress.Enumeration.Scenario;
import io.raftlock.server.raft.progress.ModelCluster.Links;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The rule for who leads, under all combinations of conditions. */
class WhoLeadsTest {
    private static void assertNoViolations(Stream<Scenario> scenarios) {
        assertThat(Enumeration.violations(scenarios).limit(10).toList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"ZONE", "ONE_WAY"})
    void everyClusterOfThreeSettlesAndLosesNothingOnTheWay(Links links) {
        assertNoViolations(Enumeration.scenarios(3, links));
    }

    @ParameterizedTest
    @EnumSource(names = {"ZONE", "ONE_WAY"})
    @Tag("long")
    void soDoesEveryClusterOfFive(Links links) {
        assertNoViolations(Enumeration.scenarios(5, links));
    }

    /** Leaves out the scenarios that differ only in the order of the nodes after the leader. */
    @Test
    @Tag("slow")
    void soDoesEveryMixOfFiveConditions() {
        assertNoViolations(
                Enumeration.scenarios(5, Links.ZONE)
                        .filter(scenario -> scenario.firstLeader() == 0)
                        .filter(scenario -> isSorted(scenario.conditions().subList(1, 5))));
    }

    private static boolean isSorted(List<Condition> conditions) {
        return conditions.equals(conditions.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    @Tag("slow")
    void aHealthyMajorityTakesOverEvenIfProbesMissTheFault(int size) {
        assertNoViolations(
                Enumeration.scenarios(size, Links.NARROW).filter(Scenario::hasHealthyMajority));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void handoversBackOffIfAllLinksAreNarrow(int size) {
        List<Condition> conditions = Collections.nCopies(size, Condition.LOSSY_LINK);
        ModelCluster cluster = new ModelCluster(conditions, 0, Links.NARROW);

        cluster.runFor(TimeUnit.MINUTES.toMillis(8));

        assertThat(cluster.leaders).hasSize(5);
    }
}
