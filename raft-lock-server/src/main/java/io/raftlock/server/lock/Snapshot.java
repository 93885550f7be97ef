package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import java.util.List;

/**
 * The whole state at one position of the log. Immutable. Sessions and locks are in the order in
 * which the log created them, so equal states give equal snapshots.
 *
 * @param epochBase the offset added to every token and session id
 * @param graceEndMillis the cluster time at which the restore grace period ends; 0 if the cluster
 *     was never restored. No session is opened until then, since holders from before the restore
 *     may still rely on their locks
 * @param format the newest format of entries and snapshots that all members can read
 * @param users the users in name order
 * @param limits the permit counts of resized semaphores
 * @param locks the locks; the list may create a new record on each access
 * @param deferred the work that earlier log entries left for later ones
 * @param keyLimits the limits on the expiry of Redis keys
 * @param receipts the receipts of Redis commands, oldest first
 */
public record Snapshot(
        long appliedIndex,
        long clockMillis,
        long epochBase,
        long graceEndMillis,
        int format,
        Membership membership,
        List<User> users,
        List<Quota> quotas,
        List<SemaphoreLimit> limits,
        List<LatchRecord> latches,
        List<SessionRecord> sessions,
        List<LockRecord> locks,
        Deferred deferred,
        KeyLimits keyLimits,
        List<Receipt> receipts) {

    /** The format that every version can read. */
    public static final int FIRST_FORMAT = 1;

    /** The format that added the membership and the restore grace period. */
    public static final int MEMBERSHIP_FORMAT = 3;

    /** The format that added users, lock kinds other than the mutex, and hold extensions. */
    public static final int KINDS_FORMAT = 4;

    /** The format that added cached locks, forced release and quotas. */
    public static final int RECALLS_FORMAT = 5;

    /**
     * The format that added Redis keys, and allowed latches and resized semaphores to expire or be
     * deleted. It also changed several {@link Rules rules}.
     */
    public static final int LIFETIMES_FORMAT = 6;

    /**
     * The format that added nested acquires, the lock set rules in {@link SetRounds}, and the
     * commands for the lock history. It also added versions and a restore grace period for Redis
     * keys.
     */
    public static final int NESTING_FORMAT = 7;

    /**
     * The format that lets the leader discard old answers at the memory limit. It also added counts
     * and receipts for Redis keys.
     */
    public static final int DISCARDS_FORMAT = 8;

    /** The state before the first entry. */
    public static final Snapshot EMPTY = new Snapshot(0, 0, 0, FIRST_FORMAT, List.of(), List.of());

    /**
     * Creates a snapshot of a cluster that was never restored and does not know its members yet.
     */
    public Snapshot(
            long appliedIndex,
            long clockMillis,
            long epochBase,
            int format,
            List<SessionRecord> sessions,
            List<LockRecord> locks) {
        this(appliedIndex, clockMillis, epochBase, 0, format, Membership.UNKNOWN, sessions, locks);
    }

    /** Creates a snapshot without users, quotas, resized semaphores or latches. */
    public Snapshot(
            long appliedIndex,
            long clockMillis,
            long epochBase,
            long graceEndMillis,
            int format,
            Membership membership,
            List<SessionRecord> sessions,
            List<LockRecord> locks) {
        this(
                appliedIndex,
                clockMillis,
                epochBase,
                graceEndMillis,
                format,
                membership,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                sessions,
                locks);
    }

    /**
     * Creates a snapshot of a cluster that has no deferred work and has never served a Redis key.
     */
    public Snapshot(
            long appliedIndex,
            long clockMillis,
            long epochBase,
            long graceEndMillis,
            int format,
            Membership membership,
            List<User> users,
            List<Quota> quotas,
            List<SemaphoreLimit> limits,
            List<LatchRecord> latches,
            List<SessionRecord> sessions,
            List<LockRecord> locks) {
        this(
                appliedIndex,
                clockMillis,
                epochBase,
                graceEndMillis,
                format,
                membership,
                users,
                quotas,
                limits,
                latches,
                sessions,
                locks,
                Deferred.NONE,
                KeyLimits.NONE,
                List.of());
    }

    /** Returns an upper bound on all tokens granted up to this snapshot. */
    public long highestToken() {
        return epochBase + LogPosition.of(appliedIndex, LogPosition.MAX_BATCH - 1).value();
    }
}
