package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

/**
 * Separates a cluster that was restored from a backup from its predecessors. A <i>base</i> is added
 * to all tokens and ids, so that they exceed the earlier ones, and no session can be opened until
 * the restore grace period ends. The base and that end time are 0 in a cluster that was never
 * restored. Owned by the state machine.
 */
final class Epoch {
    private long base;
    private long graceEndMillis;

    /** See {@link Snapshot#longestLeaseMillis}. Differs between members until format 9 begins. */
    private long longestLeaseMillis;

    Epoch(long base, long graceEndMillis, long longestLeaseMillis) {
        this.longestLeaseMillis = longestLeaseMillis;
        this.base = base;
        this.graceEndMillis = graceEndMillis;
    }

    /**
     * Returns the token that a reservation gets in a restored cluster. This token was never issued
     * by a grant and exceeds all earlier tokens, so validation reports the reservation's old token
     * as stale.
     */
    static long tokenOfRestoredReservation(long base) {
        return base + 1;
    }

    long base() {
        return base;
    }

    long graceEndMillis() {
        return graceEndMillis;
    }

    /** Returns the token or id that a command at the given log position assigns. */
    long numberAt(LogPosition position) {
        return base + position.value();
    }

    boolean isRestored() {
        return base > 0;
    }

    /** Whether a session with this id can only have been opened before a restore. */
    boolean isFromEarlierEpoch(SessionId id) {
        return isRestored() && id.value() <= base;
    }

    /** Whether the token was not issued in this epoch. */
    boolean isFromEarlierEpoch(long token) {
        return isRestored() && token <= tokenOfRestoredReservation(base);
    }

    /** Restarts the restore grace period. Never shortens the period or lowers the base. */
    void restart(LogPosition position, long clockMillis, Command.RestartGrace restart) {
        base = Math.max(base, restart.tokenFloor() - position.value());
        graceEndMillis = Math.max(graceEndMillis, clockMillis + restart.graceMillis());
    }

    long longestLeaseMillis() {
        return longestLeaseMillis;
    }

    /** Records a session TTL or the length of a reservation, which a later restore must outlast. */
    void recordLease(long millis) {
        longestLeaseMillis = Math.max(longestLeaseMillis, millis);
    }

    /** Starts the record from the given state, which is all that the members have in common. */
    void startRecordingLeases(Snapshot state) {
        longestLeaseMillis = state.longestKnownLeaseMillis();
    }
}
