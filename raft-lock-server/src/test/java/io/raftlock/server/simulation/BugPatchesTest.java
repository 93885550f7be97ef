package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftlock.harness.mutation.Mutation;
import io.raftlock.harness.mutation.SourceChange;
import io.raftlock.server.mutation.CostBug;
import io.raftlock.server.raft.progress.PlantedHandoverBugsTest;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;

/** Notices in the quick suite when a change to the sources breaks the patch of a planted bug. */
class BugPatchesTest {
    @ParameterizedTest
    @EnumSource
    void aMutationMatchesOnce(Mutation bug) {
        bug.changes().forEach(change -> assertMatchesOnce(bug, change));
    }

    @ParameterizedTest
    @EnumSource
    void aKindBugMatchesOnce(PlantedKindBugsTest.Bug bug) {
        assertMatchesOnce(bug, bug.change());
    }

    @ParameterizedTest
    @EnumSource
    void aRuleBugMatchesOnce(PlantedRuleBugsTest.Bug bug) {
        assertMatchesOnce(bug, bug.change());
    }

    @ParameterizedTest
    @EnumSource
    void aCostBugMatchesOnce(CostBug bug) {
        assertMatchesOnce(bug, bug.change());
    }

    @ParameterizedTest
    @EnumSource
    void aStallMatchesOnce(PlantedStallsTest.Bug bug) {
        assertMatchesOnce(bug, bug.change());
    }

    @ParameterizedTest
    @EnumSource
    void aHandoverBugMatchesOnce(PlantedHandoverBugsTest.Bug bug) {
        assertMatchesOnce(bug, bug.change());
    }

    @ParameterizedTest
    @EnumSource
    void aReachBugMatchesOnce(PlantedReachBugsTest.Bug bug) {
        assertMatchesOnce(bug, bug.change());
    }

    private static void assertMatchesOnce(Enum<?> bug, SourceChange change) {
        assertThatNoException()
                .as("%s in %s", bug, bug.getDeclaringClass().getName())
                .isThrownBy(() -> change.patched(Path.of("src", "main", "java")));
    }
}
