package io.raftlock.server.backup;

import io.raftlock.server.lock.Deferred;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.Survivors;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * Builds the initial state of a cluster that replaces a lost one. The state has no sessions, so its
 * only holds are reservations, which need no session.
 *
 * <p>The state is built from a <em>copy</em> of the lost cluster's state: a backup, or the disk of
 * a surviving node. New tokens must exceed all that the lost cluster issued, including those issued
 * after the copy was made, so their starting point (the <em>epoch base</em>) is derived from the
 * wall clock.
 */
public final class FirstState {
    private static final long YEAR_2020_SECONDS = 1_577_836_800;

    /**
     * The left shift that converts seconds to tokens. Each log entry spans 4,096 tokens, so the
     * shift allows for 65,536 entries per second. No log reaches that rate, so tokens grow more
     * slowly than {@link #tokensBefore}.
     */
    private static final int TOKEN_BITS_PER_SECOND = 28;

    /** The rate of entries at which a log's tokens would keep pace with the clock. */
    public static final int MAX_ENTRIES_PER_SECOND =
            (1 << TOKEN_BITS_PER_SECOND) / LogPosition.MAX_BATCH;

    /** The minimum restore grace period, which equals the default session TTL of clients. */
    private static final long MIN_RESTORE_GRACE_MILLIS = 10_000;

    /** The highest allowed epoch base, which leaves half of the token range available. */
    public static final long MAX_BASE = Long.MAX_VALUE / 2;

    private FirstState() {}

    /**
     * Returns the epoch base: the number above which the new cluster's tokens and session ids
     * start.
     *
     * @param copyTime when the copy was made
     * @param highestToken an upper bound on the tokens granted before the copy was made
     * @param above the minimum base that the operator gave with {@code --above}, or empty
     * @throws BackupException if {@code now} is before {@code copyTime} and the operator gave no
     *     minimum
     */
    public static long epochBase(
            Instant copyTime, long highestToken, Instant now, OptionalLong above)
            throws BackupException {
        if (now.isBefore(copyTime) && above.isEmpty()) {
            throw new BackupException(
                    ("the clock of this machine (%s) is behind the copy (%s), so new tokens could"
                                    + " be lower than old ones: correct the clock, or pass the highest"
                                    + " token that your storage has seen to --above")
                            .formatted(now, copyTime));
        }
        // An upper bound, derived from the clock, on the tokens issued so far.
        long issued = tokensBefore(now);
        // If the lost cluster was itself restored with --above, its tokens may exceed that bound.
        // A second bound covers that case: the copy's highest token, plus the number of tokens
        // that could have been issued since the copy was made.
        long boundFromCopy = highestToken + Math.max(0, issued - tokensBefore(copyTime));
        return Math.max(Math.max(issued, boundFromCopy), above.orElse(0));
    }

    /**
     * Returns an upper bound on the tokens that a cluster had issued by the given time, unless its
     * epoch base was set ahead of the clock, for example with {@code --above}.
     */
    public static long tokensBefore(Instant time) {
        long seconds = time.getEpochSecond() - YEAR_2020_SECONDS;
        long fraction = ((long) time.getNano() << TOKEN_BITS_PER_SECOND) / 1_000_000_000;
        return (seconds << TOKEN_BITS_PER_SECOND) + fraction;
    }

    /** Returns the first log index whose tokens are above {@code tokensBefore(time)}. */
    public static long indexAt(Instant time, long epochBase) {
        return Math.floorDiv(tokensBefore(time) - epochBase, LogPosition.MAX_BATCH) + 1;
    }

    /**
     * Returns the initial state.
     *
     * @param copy the last known state of the lost cluster
     * @param epochBase see {@link #epochBase}
     * @param index the applied index of the new state
     */
    public static Snapshot of(
            Snapshot copy,
            long epochBase,
            long index,
            int format,
            Membership members,
            long graceMillis) {
        Survivors sessionlessState = new Survivors(copy);
        return new Snapshot(
                index,
                /* clockMillis= */ 0,
                epochBase,
                graceMillis,
                format,
                members,
                copy.users(),
                copy.quotas(),
                sessionlessState.limits(),
                sessionlessState.latches(),
                /* sessions= */ List.of(),
                sessionlessState.reservations(epochBase),
                Deferred.NONE,
                copy.keyLimits(),
                /* receipts= */ List.of(),
                format >= Snapshot.SAFE_DEFAULTS_FORMAT ? copy.longestKnownLeaseMillis() : 0,
                List.of());
    }

    /**
     * Returns the default restore grace period, during which no session can be opened. It must last
     * as long as earlier clients may trust their holds, so it is the longest of:
     *
     * <ul>
     *   <li>the TTL of any session in the copy;
     *   <li>the restore grace period configured for Redis keys;
     *   <li>the remainder of the lost cluster's own restore grace period, if it was itself
     *       restored;
     *   <li>the default session TTL.
     * </ul>
     */
    public static long graceMillis(Snapshot copy) {
        long remainingGraceMillis = copy.graceEndMillis() - copy.clockMillis();
        long redisGraceMillis = copy.keyLimits().graceMillis();
        return copy.sessions().stream()
                .mapToLong(SessionRecord::ttlMillis)
                .reduce(
                        Math.max(
                                MIN_RESTORE_GRACE_MILLIS,
                                Math.max(remainingGraceMillis, redisGraceMillis)),
                        Math::max);
    }

    /**
     * Returns the longest session TTL, reservation or Redis key expiry that the lost cluster is
     * known to have granted. It may have granted another like it after the copy was made. The
     * default grace period does not wait for that, because a reservation can last for years.
     */
    public static long longestGrantedMillis(Snapshot copy) {
        return Math.max(copy.longestKnownLeaseMillis(), copy.keyLimits().longestMillis());
    }
}
