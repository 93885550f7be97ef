package io.raftlock.server.history;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.server.history.Allowance.Verdict;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Decides whether an ended hold is stored in the history, and in which {@link Space} (a partition
 * of the history store with its own share of the size). The rate limits use the cluster clock, so
 * that a node that is catching up makes the same decisions as one that kept up. Owned by the
 * history thread.
 */
final class Admission {
    /** The longest duration of a hold that counts as short. */
    static final long SHORT_MILLIS = 1_000;

    /**
     * How many holds per second all locks together may add to {@link Space#SHORT}. Busy families
     * may add as many to {@link Space#BUSY}.
     */
    static final int SHORT_PER_SECOND = 50;

    /** How many further short holds per second all locks together may add to {@link Space#BUSY}. */
    static final int BUSY_SHORT_PER_SECOND = 20;

    /** How many seconds of unused rate a {@link TokenBucket} can accumulate. */
    static final int BURST_SECONDS = 10;

    private static final int MAX_TRACKED_LOSSES = 32_768;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final Allowance lostHolds = new Allowance();
    private final Allowance longHolds = new Allowance();
    private final Allowance shortHolds = new Allowance();

    /**
     * For each lock whose hold was lost, the lowest fencing token that its next hold can have.
     * Keyed by the hash of the lock's name.
     */
    private final SequencedMap<Long, Long> nextTokenAfterLoss = new LinkedHashMap<>();

    private final TokenBucket shortBudget = new TokenBucket(SHORT_PER_SECOND);
    private final TokenBucket busyBudget = new TokenBucket(BUSY_SHORT_PER_SECOND);
    private final TokenBucket busyFamilyBudget = new TokenBucket(SHORT_PER_SECOND);

    /** Returns the space for the hold, or null if the hold is to be counted but not stored. */
    @Nullable Space admit(HoldRecord hold) {
        long nowMillis = hold.endedMillis();
        long lock = hash(hold.name().value());
        long family = hash(Family.of(hold.name().value()));
        if (trackLoss(lock, hold)) {
            return lostHolds.use(lock, family, nowMillis) == Verdict.ALLOWED
                    ? Space.LOST
                    : Space.OFTEN_LOST;
        }
        if (nowMillis - hold.beganMillis() > SHORT_MILLIS) {
            return longHolds.use(lock, family, nowMillis) == Verdict.ALLOWED
                    ? Space.LONG
                    : Space.BUSY;
        }
        Verdict verdict = shortHolds.use(lock, family, nowMillis);
        if (verdict == Verdict.ALLOWED && shortBudget.tryTake(nowMillis)) {
            return Space.SHORT;
        }
        if (verdict == Verdict.BUSY_FAMILY && busyFamilyBudget.tryTake(nowMillis)) {
            return Space.BUSY;
        }
        return busyBudget.tryTake(nowMillis) ? Space.BUSY : null;
    }

    /** Replays a stored hold, to rebuild {@link #nextTokenAfterLoss} when the store is opened. */
    void restore(HoldRecord hold) {
        boolean _ = trackLoss(hash(hold.name().value()), hold);
    }

    /**
     * Updates {@link #nextTokenAfterLoss}, and returns whether the hold was lost or is its lock's
     * first after a loss.
     */
    private boolean trackLoss(long hash, HoldRecord hold) {
        if (hold.outcome().isLoss()) {
            nextTokenAfterLoss.putLast(hash, hold.firstTokenAfter());
            if (nextTokenAfterLoss.size() > MAX_TRACKED_LOSSES) {
                nextTokenAfterLoss.pollFirstEntry();
            }
            return true;
        }
        Long firstToken = nextTokenAfterLoss.isEmpty() ? null : nextTokenAfterLoss.get(hash);
        return firstToken != null
                && hold.token() >= firstToken
                && nextTokenAfterLoss.remove(hash, firstToken);
    }

    /**
     * Returns a 64-bit hash of a name. {@link String#hashCode} would collide among millions of
     * names.
     */
    private static long hash(String name) {
        long hash = GOLDEN_RATIO;
        for (int index = 0; index < name.length(); index++) {
            hash = (hash ^ name.charAt(index)) * FNV_PRIME;
        }
        return hash ^ (hash >>> Integer.SIZE);
    }

    /** A rate limiter that starts full. It gains one permit every {@code millisPerPermit}. */
    private static final class TokenBucket {
        private static final long SECOND_MILLIS = 1_000;

        private final long millisPerPermit;

        /** The time up to which all accrued permits have been used or discarded. */
        private long spentUntilMillis = Long.MIN_VALUE;

        TokenBucket(int perSecond) {
            millisPerPermit = SECOND_MILLIS / perSecond;
        }

        boolean tryTake(long nowMillis) {
            long startMillis =
                    Math.max(spentUntilMillis, nowMillis - BURST_SECONDS * SECOND_MILLIS);
            if (startMillis + millisPerPermit > nowMillis) {
                return false;
            }
            spentUntilMillis = startMillis + millisPerPermit;
            return true;
        }
    }
}
