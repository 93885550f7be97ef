package io.raftlock.server.lock;

/**
 * Every decision that differs between formats. An entry is applied by the rules of the format that
 * the cluster had at its position, so that old logs replay to the same state, and members of
 * different versions agree during an upgrade. Each method says what the older formats do instead.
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
    boolean isFormat6() {
        return format >= Snapshot.LIFETIMES_FORMAT;
    }

    private boolean isFormat7() {
        return format >= Snapshot.NESTING_FORMAT;
    }

    /** Before format 4, snapshots have no place for the time of a grant, so it is 0. */
    boolean recordsGrantTimes() {
        return format >= Snapshot.KINDS_FORMAT;
    }

    /** Before format 6, an entry grants and expires any number of claims. */
    boolean boundsWorkPerEntry() {
        return isFormat6();
    }

    /** Before format 6, a hold blocks requests until the leader proposes its expiry. */
    boolean expiresHoldsOnAccess() {
        return isFormat6();
    }

    /**
     * Before format 6, no request bypasses a set, and {@link LegacyDeadlocks} detects deadlocks.
     */
    boolean letsHoldersPassSets() {
        return isFormat6();
    }

    /**
     * In format 6, {@link LegacySetPasses} bounds bypasses, and Redis clients never bypass a set.
     */
    boolean passesSetsByCaller() {
        return isFormat7();
    }

    /** In format 6, the maximum TTL is the restore grace period, so actual TTLs are not tracked. */
    boolean tracksLongestExpiry() {
        return isFormat7();
    }

    /** Before format 6, a request for more permits than there are waits and blocks the queue. */
    boolean refusesOversizedRequests() {
        return isFormat6();
    }

    /** Before format 6, an upgrade that loses its read hold goes to the end of the queue. */
    boolean refusesUpgradeWithoutReadHold() {
        return isFormat6();
    }

    /**
     * Before format 6, reservations count against no quota, a take-up drops the minimum hold, and
     * cancelling a take-up frees the lock.
     */
    boolean tracksHandovers() {
        return isFormat6();
    }

    /**
     * Before format 6, a restore keeps the token of a reservation, and a take-up must present that
     * token.
     */
    boolean takesUpRestoredReservations() {
        return isFormat6();
    }

    /** Before format 6, a forced release ends all holds that share its token. */
    boolean refusesAmbiguousTokens() {
        return isFormat6();
    }

    /**
     * Before format 6, reading or awaiting a latch stores it, a latch that is in use can be
     * evicted, and no client is charged for latches and resized semaphores.
     */
    boolean storesOnlyWhatWasWritten() {
        return isFormat6();
    }

    /** Before format 6, a waiter learns of its refusal from the next keep-alive. */
    boolean notifiesRefusedWaiters() {
        return isFormat6();
    }

    /** Before format 6, a deadlock message leaves a blank for an unnamed client. */
    boolean describesUnnamedClients() {
        return isFormat6();
    }

    /** Before format 6, revoking a right checks the sessions of all users. */
    boolean revokesPerUser() {
        return isFormat6();
    }
}
