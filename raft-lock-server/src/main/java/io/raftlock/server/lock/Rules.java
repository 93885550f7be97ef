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

    /**
     * Whether the rules from before format 6 apply. {@link Format6Migration} ends them. Under these
     * rules:
     *
     * <ul>
     *   <li>an entry grants and expires any number of claims, without a {@link WorkBudget};
     *   <li>an expired hold blocks requests until the leader proposes its expiry;
     *   <li>no request bypasses a lock set, and {@link LegacyDeadlocks} detects deadlocks;
     *   <li>a request for more permits than the semaphore has waits, and blocks the queue;
     *   <li>a waiting upgrade whose read hold ends goes to the end of the queue;
     *   <li>a reservation has no {@link Handover}: it counts against no quota, a hold that replaces
     *       it does not inherit its minimum hold time, and cancelling that hold frees the lock;
     *   <li>a take-up needs the exact token, because a restore does not change it;
     *   <li>a forced release ends all holds that share its token;
     *   <li>reading or awaiting a latch stores it, a latch that is in use can be evicted, and no
     *       client is charged for latches and resized semaphores;
     *   <li>a waiter learns of its refusal only from the next keep-alive;
     *   <li>a deadlock message leaves a blank for an unnamed client;
     *   <li>revoking a right checks all sessions, not only those of the user.
     * </ul>
     */
    boolean isLegacy() {
        return format < Snapshot.LIFETIMES_FORMAT;
    }

    private boolean isAtLeastFormat7() {
        return format >= Snapshot.NESTING_FORMAT;
    }

    private boolean isAtLeastFormat9() {
        return format >= Snapshot.SAFE_DEFAULTS_FORMAT;
    }

    private boolean isAtLeastFormat10() {
        return format >= Snapshot.ENDINGS_FORMAT;
    }

    /**
     * Whether a hold records when it was granted. Before format 4, snapshots have no field for that
     * time, so it is 0.
     */
    boolean recordsGrantTimes() {
        return format >= Snapshot.KINDS_FORMAT;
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
     * Whether a user whose secret is set now can authenticate only with that secret. Before format
     * 9, a certificate with the user's name is accepted too.
     */
    boolean requiresSecrets() {
        return isAtLeastFormat9();
    }

    /**
     * Whether a forced release may leave out the grace period, and then waits for the holder.
     * Before format 9, such a command is malformed.
     */
    boolean waitsForForcedHolders() {
        return isAtLeastFormat9();
    }

    /**
     * Whether the longest session TTL or reservation is recorded. Before format 9, a restore knows
     * only those that exist in its copy.
     */
    boolean tracksLongestLease() {
        return isAtLeastFormat9();
    }

    /**
     * Whether a forced release without a grace period leaves its deadline to {@link
     * PendingDeadlines}. In format 9, the release sets the deadline itself, and the leader stops
     * the cluster clock while it commits.
     */
    boolean startsDeadlinesAfterNotice() {
        return isAtLeastFormat10();
    }

    /**
     * Whether the sessions of a user that is removed, or gets a new secret, keep their holds until
     * their clients have stopped. Before format 10, they end at once.
     */
    boolean waitsForRemovedUsers() {
        return isAtLeastFormat10();
    }

    /**
     * Whether deleting a reservation needs a grace period. Before format 10, the reservation ends
     * at once.
     */
    boolean protectsReservationsFromDeletion() {
        return isAtLeastFormat10();
    }

    /** Whether {@link ForcedReleases} are replicated. Before format 10, a snapshot omits them. */
    boolean savesForcedReleases() {
        return isAtLeastFormat10();
    }
}
