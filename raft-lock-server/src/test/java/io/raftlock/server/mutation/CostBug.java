package io.raftlock.server.mutation;

import io.raftlock.harness.mutation.SourceChange;

/** Planted bugs that change no decision, and only cost time or memory. */
public enum CostBug {
    AN_UPGRADE_COPIES_ALL_HOLDS(
            "lock/SharedHolds",
            "generation == older.generation ?",
            "generation == older.generation && upgrade == null ?"),
    AN_EXPIRY_SCANS_ALL_HOLDS(
            "lock/Lock",
            "holds.index().withToken(token, clockMillis, maxCount)",
            "grants().stream().filter(hold -> hold.token() == token"
                    + " && hold.isExpired(clockMillis)).limit(maxCount).toList()"),
    THE_JDK_COPIES_ALL_WAITERS(
            "lock/FairQueue",
            "waiters.values().iterator()",
            "new java.util.ArrayList<>(waiters.values()).iterator()"),
    A_READ_WALKS_ALL_DEADLINES("lock/HoldDeadlines", ".takeWhile(", ".filter("),
    A_SEARCH_HAS_NO_BOUND(
            "lock/Waits",
            "findCycle(claim, locks, blocked, budget.search())",
            "findCycle(claim, locks, blocked, unbounded())",
            "private final Rules rules;",
            "private final Rules rules; private WorkBudget.Search unbounded() { WorkBudget own = new WorkBudget(Capacity.STANDARD, rules); own.beginEntry(); return own.search(); }"),
    A_SET_IS_WRITTEN_FOR_EACH_LOCK(
            "format/LockRecordCodec", "&& trackSet(claim) != null", "&& false"),
    A_SET_IS_LOADED_FOR_EACH_LOCK(
            "format/LockRecordCodec", "return known == null ? claim : known;", "return claim;"),
    HEAP_GROWS_FASTER_THAN_CLAIMS(
            "lock/FairQueue",
            "record Place(Claim claim, long number)",
            "record Place(Claim claim, long number, byte[] ahead)",
            "new Place(claim, queue.lastPlace)",
            "new Place(claim, queue.lastPlace, new byte[queue.size() / 8])"),
    THE_FOOTPRINT_OMITS_A_COPIED_NAME(
            "lock/LockCommands", "locks.withCanonicalName(acquire.lock())", "acquire.lock()");

    @SuppressWarnings("ImmutableEnumChecker") // The record copies its list.
    private final SourceChange change;

    CostBug(String file, String... replacements) {
        change = new SourceChange(file, replacements);
    }

    public SourceChange change() {
        return change;
    }
}
