package io.raftlock.server.history;

import java.util.Arrays;

/**
 * Limits how many holds one lock, and one {@link Family} of locks, may add to a {@link Space}.
 * Locks and families are given as hashes. Owned by the history thread.
 */
final class Allowance {
    static final int PER_LOCK_AND_MINUTE = 10;
    static final int PER_FAMILY_AND_HOUR = 600;

    /**
     * How many of a family's locks may add one hold per hour on top of that, so that a busy lock
     * cannot crowd out a rare one of the same family.
     */
    static final int FIRST_HOLDS_PER_HOUR = 120;

    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

    private final Counters lockHolds = new Counters(17, MINUTE_MILLIS, PER_LOCK_AND_MINUTE);
    private final Counters lockFirstHolds = new Counters(16, HOUR_MILLIS, 1);
    private final Counters familyHolds = new Counters(14, HOUR_MILLIS, PER_FAMILY_AND_HOUR);
    private final Counters familyFirstHolds = new Counters(14, HOUR_MILLIS, FIRST_HOLDS_PER_HOUR);

    enum Verdict {
        ALLOWED,
        BUSY_LOCK,
        BUSY_FAMILY
    }

    /** Counts a hold that ends now. */
    Verdict use(long lock, long family, long nowMillis) {
        if (!lockHolds.tryAdd(lock, nowMillis)) {
            return Verdict.BUSY_LOCK;
        }
        boolean isFirstHold =
                familyFirstHolds.hasRoom(family, nowMillis)
                        && lockFirstHolds.tryAdd(lock, nowMillis);
        return (isFirstHold ? familyFirstHolds : familyHolds).tryAdd(family, nowMillis)
                ? Verdict.ALLOWED
                : Verdict.BUSY_FAMILY;
    }

    /**
     * A fixed number of counters that are reset in each period. Hashes that collide share a
     * counter, but only for that period.
     */
    private static final class Counters {
        private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

        private final int indexBits;
        private final long periodMillis;
        private final int limit;
        private final short[] counts;
        private long period;

        Counters(int indexBits, long periodMillis, int limit) {
            this.indexBits = indexBits;
            this.periodMillis = periodMillis;
            this.limit = limit;
            counts = new short[1 << indexBits];
        }

        boolean hasRoom(long hash, long nowMillis) {
            if (nowMillis / periodMillis != period) {
                period = nowMillis / periodMillis;
                Arrays.fill(counts, (short) 0);
            }
            return counts[index(hash)] < limit;
        }

        boolean tryAdd(long hash, long nowMillis) {
            boolean hasRoom = hasRoom(hash, nowMillis);
            if (hasRoom) {
                counts[index(hash)]++;
            }
            return hasRoom;
        }

        private int index(long hash) {
            long mixed = (hash ^ (period * GOLDEN_RATIO)) * GOLDEN_RATIO;
            return (int) (mixed >>> (Long.SIZE - indexBits));
        }
    }
}
