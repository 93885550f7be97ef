package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.mutation.SourceChange;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Bugs that the checks of snapshot equivalence and of progress have to find. */
class PlantedRuleBugsTest {
    private static final int RUNS = 300;

    /** A bug that a single seed finds would slip through after the next change of the logs. */
    private static final int FINDS = 3;

    private enum Check {
        EQUIVALENCE(SnapshotEquivalenceTest.class, "aRestartAtAnyEntryChangesNothing"),
        WAITS_END(ProgressTest.class, "whenAllHoldersReleaseEveryWaiterIsGrantedOrRefused"),
        STARVATION(ProgressTest.class, "aSetIsGrantedBesideGrantsThatOverlapForEver"),
        SETS(ProgressTest.class, "callersThatLockInOrderFinishBesideSetsAndSoDoTheSets");

        private final Class<?> test;
        private final String method;

        Check(Class<?> test, String method) {
            this.test = test;
            this.method = method;
        }
    }

    enum Bug {
        AN_EVICTED_LATCH_CLOSES_IN_A_SNAPSHOT(
                Check.EQUIVALENCE,
                "lock/Locks",
                "lock = lock.resize(LockMode.MAX_PERMITS, false);",
                ""),
        A_SNAPSHOT_FORGETS_DEFERRED_GRANTS(
                Check.EQUIVALENCE,
                "lock/LockStateMachine",
                "locks.deferred().addAll(snapshot.deferred().admissions());",
                ""),
        A_RESTORED_LATCH_IS_EVICTED_WHILE_IT_IS_HELD(
                Check.EQUIVALENCE, "lock/Locks", "latches.updateEvictability(lock.name());", ""),
        A_RESIZE_LEAVES_OVERSIZED_WAITERS(
                Check.WAITS_END, "lock/StoredCommands", "waits.refuseOversized(name);", ""),
        AN_UPGRADE_OF_THE_FORMAT_LEAVES_OVERSIZED_WAITERS(
                Check.WAITS_END, "lock/Format6Migration", "waits.refuseOversized(name);", ""),
        DEFERRED_GRANTS_ARE_FORGOTTEN(
                Check.WAITS_END, "lock/Locks", "deferred.add(current.name());", ""),
        NOBODY_PASSES_A_SET(
                Check.SETS, "lock/SetPassing", "return !passed.isEmpty();", "return false;"),
        A_SET_IS_PASSED_WITHOUT_END(
                Check.STARVATION, "lock/SetPassing", "passed.forEach(passes::put);", ""),
        A_PASS_THAT_WAS_PUT_OFF_NEVER_COMES(
                Check.SETS, "lock/SetRounds", "clockMillis >= endMillis(round)", "false");

        private final Check check;
        private final String file;
        private final String before;
        private final String after;

        Bug(Check check, String file, String before, String after) {
            this.check = check;
            this.file = file;
            this.before = before;
            this.after = after;
        }

        SourceChange change() {
            return new SourceChange(file, before, after);
        }
    }

    /** The bugs that CI searches for: one of snapshots and one of progress. */
    static Set<Bug> sample() {
        return EnumSet.of(
                Bug.A_SNAPSHOT_FORGETS_DEFERRED_GRANTS, Bug.DEFERRED_GRANTS_ARE_FORGOTTEN);
    }

    static Set<Bug> others() {
        return EnumSet.complementOf(EnumSet.copyOf(sample()));
    }

    @ParameterizedTest
    @MethodSource("others")
    @Tag("long")
    void everyOtherBugIsFound(Bug bug) throws Exception {
        aPlantedBugIsFound(bug);
    }

    @ParameterizedTest
    @MethodSource("sample")
    void aPlantedBugIsFound(Bug bug) throws Exception {
        MutatedServer server = MutatedServer.with(List.of(bug.change()));
        List<String> found = new ArrayList<>();
        for (int seed = 1; seed <= RUNS && found.size() < FINDS; seed++) {
            server.run(bug.check.test, bug.check.method, seed).ifPresent(found::add);
        }
        assertThat(found)
                .as("finds of %s", bug)
                .hasSize(FINDS)
                .allMatch(why -> why.contains("seed "));
    }
}
