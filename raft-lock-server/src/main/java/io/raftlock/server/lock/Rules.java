package io.raftlock.server.lock;

/**
 * The state machine behavior that depends on the cluster's <i>format</i>, the version of its log
 * entries and snapshots. An entry is applied by the rules of the format that the cluster had at the
 * entry's position, so that old logs replay to the same state, and members of different versions
 * agree during an upgrade. Each method describes the current rule, and what the older formats do
 * instead.
 */
final class Rules {
    private int format;

    Rules(int format) {
        this.format = format;
    }

    int format() {
        return format;
    }

    void raise(int newFormat) {
        format = newFormat;
    }

    /** Whether the rules of format 6 apply. {@link Format6Migration} adapts the state to them. */
    boolean isAtLeastFormat6() {
        return format >= Snapshot.LIFETIMES_FORMAT;
    }

    private boolean isAtLeastFormat7() {
        return format >= Snapshot.NESTING_FORMAT;
    }

    /**
     * Whether a hold records when it was granted. Before format 4, snapshots have no field for that
     * time, so it is 0.
     */
    boolean recordsGrantTimes() {
        return format >= Snapshot.KINDS_FORMAT;
    }

    /**
     * Whether a {@link WorkBudget} limits each entry. Before format 6, an entry grants and expires
     * any number of claims.
     */
    boolean boundsWorkPerEntry() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a request first ends the expired holds of its locks. Before format 6, a hold blocks
     * requests until the leader proposes its expiry.
     */
    boolean expiresHoldsOnAccess() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a holder's request may bypass a lock set that is waiting for that holder. Before
     * format 6, no request bypasses a set, and {@link LegacyDeadlocks} detects deadlocks.
     */
    boolean letsHoldersBypassSets() {
        return isAtLeastFormat6();
    }

    /**
     * Whether {@link SetRounds}, which distinguishes the callers within a session, limits bypasses
     * of lock sets. In format 6, {@link LegacySetPasses} bounds bypasses, and Redis clients never
     * bypass a set.
     */
    boolean bypassesSetsByCaller() {
        return isAtLeastFormat7();
    }

    /**
     * Whether the longest TTL of any Redis key is recorded. In format 6, the maximum TTL is the
     * restore grace period, so actual TTLs are not tracked.
     */
    boolean tracksLongestKeyTtl() {
        return isAtLeastFormat7();
    }

    /**
     * Whether a request for more permits than the semaphore has is refused. Before format 6, such a
     * request waits and blocks the queue.
     */
    boolean refusesOversizedRequests() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a waiting read-to-write upgrade is refused when its read hold ends. Before format 6,
     * the upgrade goes to the end of the queue.
     */
    boolean refusesUpgradeWithoutReadHold() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a reservation (a hold without a session) records its client and minimum hold time, in
     * a {@link Handover}. Before format 6, a reservation counts against no quota, a hold that
     * replaces it does not inherit its minimum hold time, and cancelling that hold frees the lock.
     */
    boolean tracksHandovers() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a client may reclaim a reservation with the token that it had before a backup was
     * restored. Before format 6, a restore does not change the token, so the tokens must match
     * exactly.
     */
    boolean takesUpRestoredReservations() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a forced release must name a session if several holds share its token. Before format
     * 6, a forced release ends all holds that share its token.
     */
    boolean refusesAmbiguousTokens() {
        return isAtLeastFormat6();
    }

    /**
     * Whether latches and resized semaphores are stored by the rules introduced in format 6. Before
     * format 6, reading or awaiting a latch stores it, a latch that is in use can be evicted, and
     * no client is charged for latches and resized semaphores.
     */
    boolean usesFormat6StorageRules() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a waiter is notified as soon as it is refused. Before format 6, a waiter learns of
     * its refusal from the next keep-alive.
     */
    boolean notifiesRefusedWaiters() {
        return isAtLeastFormat6();
    }

    /**
     * Whether a deadlock message calls an unnamed client "a client". Before format 6, the message
     * leaves a blank.
     */
    boolean describesUnnamedClients() {
        return isAtLeastFormat6();
    }

    /**
     * Whether revoking a right checks only that user's sessions. Before format 6, all sessions are
     * checked.
     */
    boolean revokesPerUser() {
        return isAtLeastFormat6();
    }
}
