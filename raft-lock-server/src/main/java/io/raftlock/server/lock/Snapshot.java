package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import java.util.List;
import java.util.stream.LongStream;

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
 * @param longestLeaseMillis the longest session TTL, detached hold or minimum hold that the cluster
 *     has granted; 0 before format 9
 * @param forcedReleases empty before format 10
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
        List<Receipt> receipts,
        long longestLeaseMillis,
        List<ForcedRelease> forcedReleases) {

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

    /**
     * The oldest format under which a leader serves clients. Every supported release reads it. The
     * rules of the formats before it are kept only to replay old logs.
     */
    public static final int OLDEST_WRITTEN_FORMAT = DISCARDS_FORMAT;

    /** The format that made the defaults of users, forced releases and restores safe. */
    public static final int SAFE_DEFAULTS_FORMAT = 9;

    /** The format in which no operator ends a hold unannounced: see {@link SessionEndings}. */
    public static final int ENDINGS_FORMAT = 10;

    /** The state before the first entry. */
    public static final Snapshot EMPTY = empty(FIRST_FORMAT);

    /** Returns the state of a cluster in that format in which nothing has happened. */
    public static Snapshot empty(int format) {
        return new Snapshot(
                0,
                0,
                0,
                0,
                format,
                Membership.UNKNOWN,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Deferred.NONE,
                KeyLimits.NONE,
                List.of(),
                0,
                List.of());
    }

    /** Returns the state for a backup, whose reader must not be able to act as a live session. */
    public Snapshot withoutSessionSecrets() {
        return new Snapshot(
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
                sessions.stream().map(SessionRecord::withoutSecret).toList(),
                locks,
                deferred,
                keyLimits,
                receipts,
                longestLeaseMillis,
                forcedReleases);
    }

    /** Returns an upper bound on all tokens granted up to this snapshot. */
    public long highestToken() {
        return epochBase + LogPosition.of(appliedIndex, LogPosition.MAX_BATCH - 1).value();
    }

    /**
     * Returns {@link #longestLeaseMillis}. An older format has no such record, so its sessions and
     * holds are scanned instead. Redis keys have a record of their own, in {@link #keyLimits}.
     */
    public long longestKnownLeaseMillis() {
        if (format >= SAFE_DEFAULTS_FORMAT) {
            return longestLeaseMillis;
        }
        return LongStream.concat(
                        sessions.stream().mapToLong(SessionRecord::ttlMillis),
                        locks.stream()
                                .flatMap(lock -> lock.holds().stream())
                                .mapToLong(Grant::reservedMillis))
                .max()
                .orElse(0);
    }
}
