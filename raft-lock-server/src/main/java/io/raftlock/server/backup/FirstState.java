package io.raftlock.server.backup;

import io.raftlock.server.format.Formats;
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
 * Builds the initial state of a cluster that replaces a lost one. The state has no sessions and no
 * holds other than reservations, which are holds without a session. Its tokens exceed all that the
 * lost cluster issued, even after the surviving copy of its state was made.
 */
public final class FirstState {
    private static final long YEAR_2020_SECONDS = 1_577_836_800;

    /**
     * The left shift that converts seconds to tokens. No log reaches 65,536 entries per second, at
     * 4,096 positions each, so tokens never outrun the clock.
     */
    private static final int TOKEN_BITS_PER_SECOND = 28;

    /** The rate of entries at which a log's tokens would keep pace with the clock. */
    public static final int MAX_ENTRIES_PER_SECOND =
            (1 << TOKEN_BITS_PER_SECOND) / LogPosition.MAX_BATCH;

    /** The minimum restore grace period, which equals the default session TTL of clients. */
    private static final long MIN_GRACE_MILLIS = 10_000;

    /** The highest allowed token base, which leaves half of the token range available. */
    public static final long MAX_BASE = Long.MAX_VALUE / 2;

    private FirstState() {}

    /**
     * Returns the base above which the new cluster's tokens and session ids start.
     *
     * @param copyTime when the copy was made
     * @param highestToken an upper bound on the tokens granted before the copy was made
     * @param above a minimum given by the operator, or empty
     * @throws BackupException if the clock is behind the copy and the operator gave no minimum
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
        long issued = tokensBefore(now);
        // After an earlier --above, the copy's tokens are ahead of the clock and rise from there.
        long sinceCopy = highestToken + Math.max(0, issued - tokensBefore(copyTime));
        return Math.max(Math.max(issued, sinceCopy), above.orElse(0));
    }

    /** Returns a number above all tokens that any cluster had issued by the given time. */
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
     * Returns the initial state, with the default restore grace period.
     *
     * @param copy the last known state of the lost cluster
     * @param epochBase see {@link #epochBase}
     * @param index the applied index of the new state
     */
    public static Snapshot of(Snapshot copy, long epochBase, long index, Membership members) {
        return of(copy, epochBase, index, Formats.NEWEST, members, graceMillis(copy));
    }

    /** Returns the initial state, with the given log format and restore grace period. */
    static Snapshot of(
            Snapshot copy,
            long epochBase,
            long index,
            int format,
            Membership members,
            long graceMillis) {
        Survivors survivors = new Survivors(copy);
        return new Snapshot(
                index,
                0,
                epochBase,
                graceMillis,
                format,
                members,
                copy.users(),
                copy.quotas(),
                survivors.limits(),
                survivors.latches(),
                List.of(),
                survivors.reservations(epochBase),
                Deferred.NONE,
                copy.keyLimits());
    }

    /**
     * Returns the default restore grace period, during which no session can be opened. Clients of
     * the lost cluster may trust their holds for their TTL, or for the restore grace period
     * configured for Redis keys. If the lost cluster was itself restored, its predecessor's clients
     * may trust their holds until the lost cluster's restore grace period would have ended.
     */
    public static long graceMillis(Snapshot copy) {
        long leftMillis = copy.graceEndMillis() - copy.clockMillis();
        long keyMillis = copy.keyLimits().graceMillis();
        return copy.sessions().stream()
                .mapToLong(SessionRecord::ttlMillis)
                .reduce(Math.max(MIN_GRACE_MILLIS, Math.max(leftMillis, keyMillis)), Math::max);
    }
}
