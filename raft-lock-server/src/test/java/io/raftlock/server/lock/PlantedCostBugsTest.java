package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.mutation.CostBug;
import io.raftlock.server.steps.CountingLoader;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Bugs that change no decision and only cost time or memory, which the checks of costs find. */
class PlantedCostBugsTest {
    @Test
    @Tag("long")
    void anUpgradeThatCopiesAllHoldsIsFound() throws Exception {
        CountingLoader server = with(CostBug.AN_UPGRADE_COPIES_ALL_HOLDS);
        assertFound(excessWork(server, Crowd.READERS), "upgrade");
    }

    @Test
    @Tag("long")
    void anExpiryThatScansAllHoldsIsFound() throws Exception {
        CountingLoader server = with(CostBug.AN_EXPIRY_SCANS_ALL_HOLDS);
        assertFound(excessWork(server, Crowd.READERS), "expire one");
    }

    @Test
    void aCopyThatCallsNoCodeOfTheServerIsFound() throws Exception {
        CountingLoader server = with(CostBug.THE_JDK_COPIES_ALL_WAITERS);
        assertFound(excessWork(server, Crowd.WAITERS_OF_A_MUTEX), "hand over");
    }

    @Test
    @Tag("long")
    void aReadThatWalksAllDeadlinesIsFound() throws Exception {
        CountingLoader server = with(CostBug.A_READ_WALKS_ALL_DEADLINES);
        assertFound(excessWork(server, Crowd.HELD_MUTEXES), "overdueHolds");
    }

    @Test
    @Tag("long")
    void aSearchWithoutABoundIsFound() throws Exception {
        CountingLoader server = with(CostBug.A_SEARCH_HAS_NO_BOUND);
        assertFound(excessWork(server, Crowd.SEARCHES_THROUGH_CROWDS), "wait for a chain");
    }

    @Test
    void aSetThatIsWrittenForEachOfItsLocksIsFound() throws Exception {
        CountingLoader server = with(CostBug.A_SET_IS_WRITTEN_FOR_EACH_LOCK);
        assertFound(
                server.findings(SnapshotSizeTest.class, "excessOfLargeSets", "held"),
                "bytes of format 6");
    }

    @Test
    @Tag("long")
    void aSetThatIsLoadedForEachOfItsLocksIsFound() throws Exception {
        CountingLoader server = with(CostBug.A_SET_IS_LOADED_FOR_EACH_LOCK);
        assertFound(
                server.findings(SnapshotSizeTest.class, "excessOfLargeSets", "waiting"),
                "heap of format 5");
    }

    @Test
    @Tag("long")
    void heapThatGrowsFasterThanTheClaimsIsFound() throws Exception {
        CountingLoader server = with(CostBug.HEAP_GROWS_FASTER_THAN_CLAIMS);
        assertFound(server.findings(SnapshotSizeTest.class, "excessOfMany", "WAITERS"), "heap");
    }

    @Test
    @Tag("long")
    void aCopyOfANameThatTheFootprintLeavesOutIsFound() throws Exception {
        CountingLoader server = with(CostBug.THE_FOOTPRINT_OMITS_A_COPIED_NAME);
        assertFound(
                server.findings(FootprintTest.class, "misestimates", "READERS_OF_A_LONG_NAME"),
                "below the live heap");
    }

    private static CountingLoader with(CostBug bug) throws IOException {
        return new CountingLoader(bug.change().compiled(Path.of("src", "main", "java")));
    }

    private static List<String> excessWork(CountingLoader server, Crowd crowd)
            throws ReflectiveOperationException {
        return server.findings(CountedWorkTest.class, "excessWork", crowd.name());
    }

    private static void assertFound(List<String> findings, String what) {
        assertThat(findings).anyMatch(finding -> finding.startsWith(what + ":"));
    }
}
