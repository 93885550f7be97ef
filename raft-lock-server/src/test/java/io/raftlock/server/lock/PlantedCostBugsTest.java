package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.mutation.SourceChange;
import io.raftlock.server.steps.CountingLoader;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Bugs that change no decision and only cost time or memory, which the checks of costs find. */
class PlantedCostBugsTest {
    @Test
    void anUpgradeThatCopiesAllHoldsIsFound() throws Exception {
        CountingLoader server =
                with(
                        "lock/SharedHolds",
                        "generation == older.generation ?",
                        "generation == older.generation && upgrade == null ?");
        assertFound(excessWork(server, Crowd.READERS), "upgrade");
    }

    @Test
    void anExpiryThatScansAllHoldsIsFound() throws Exception {
        CountingLoader server =
                with(
                        "lock/Lock",
                        "holds.index().withToken(token, clockMillis, most)",
                        "grants().stream().filter(hold -> hold.token() == token && hold.isExpired(clockMillis)).limit(most).toList()");
        assertFound(excessWork(server, Crowd.READERS), "expire one");
    }

    @Test
    void aCopyThatCallsNoCodeOfTheServerIsFound() throws Exception {
        CountingLoader server =
                with(
                        "lock/FairQueue",
                        "waiters.values().iterator()",
                        "new java.util.ArrayList<>(waiters.values()).iterator()");
        assertFound(excessWork(server, Crowd.WAITERS_OF_A_MUTEX), "hand over");
    }

    @Test
    void aReadThatWalksAllDeadlinesIsFound() throws Exception {
        CountingLoader server = with("lock/HoldDeadlines", ".takeWhile(", ".filter(");
        assertFound(excessWork(server, Crowd.HELD_MUTEXES), "overdueHolds");
    }

    @Test
    void aSearchWithoutABoundIsFound() throws Exception {
        CountingLoader server =
                with(
                        "lock/Waits",
                        "closedBy(claim, locks, blocked, budget.search())",
                        "closedBy(claim, locks, blocked, unbounded())",
                        "private final Rules rules;",
                        "private final Rules rules; private WorkBudget.Search unbounded() { WorkBudget own = new WorkBudget(Capacity.STANDARD, rules); own.beginEntry(); return own.search(); }");
        assertFound(excessWork(server, Crowd.SEARCHES_THROUGH_CROWDS), "wait for a chain");
    }

    @Test
    void aSetThatIsWrittenForEachOfItsLocksIsFound() throws Exception {
        CountingLoader server =
                with("format/LockRecordCodec", "&& takeKnown(claim) != null", "&& false");
        assertFound(
                server.findings(SnapshotSizeTest.class, "excessOfLargeSets", "held"),
                "bytes of format 6");
    }

    @Test
    void aSetThatIsLoadedForEachOfItsLocksIsFound() throws Exception {
        CountingLoader server =
                with(
                        "format/LockRecordCodec",
                        "return known == null ? claim : known;",
                        "return claim;");
        assertFound(
                server.findings(SnapshotSizeTest.class, "excessOfLargeSets", "waiting"),
                "heap of format 5");
    }

    @Test
    void heapThatGrowsFasterThanTheClaimsIsFound() throws Exception {
        CountingLoader server =
                with(
                        "lock/FairQueue",
                        "record Place(Claim claim, long number)",
                        "record Place(Claim claim, long number, byte[] ahead)",
                        "new Place(claim, queue.lastPlace)",
                        "new Place(claim, queue.lastPlace, new byte[queue.size() / 8])");
        assertFound(server.findings(SnapshotSizeTest.class, "excessOfMany", "WAITERS"), "heap");
    }

    @Test
    void aCopyOfANameThatTheFootprintLeavesOutIsFound() throws Exception {
        CountingLoader server =
                with("lock/LockCommands", "locks.sharingName(acquire.lock())", "acquire.lock()");
        assertFound(
                server.findings(FootprintTest.class, "misestimates", "READERS_OF_A_LONG_NAME"),
                "below the live heap");
    }

    private static CountingLoader with(String file, String... replacements) throws IOException {
        return new CountingLoader(
                new SourceChange(file, List.of(replacements))
                        .compiled(Path.of("src", "main", "java")));
    }

    private static List<String> excessWork(CountingLoader server, Crowd crowd)
            throws ReflectiveOperationException {
        return server.findings(CountedWorkTest.class, "excessWork", crowd.name());
    }

    private static void assertFound(List<String> findings, String what) {
        assertThat(findings).anyMatch(finding -> finding.startsWith(what + ":"));
    }
}
