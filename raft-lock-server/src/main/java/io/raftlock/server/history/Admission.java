package io.raftlock.server.history;

import io.raftlock.protocol.HoldRecord;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides whether a hold is stored, and in which space. Goes by the cluster clock, so that a node
 * which catches up decides like one that kept up. Owned by the history thread.
 */
final class Admission {
    static final long SHORT_MILLIS = 1_000;

    /** Holds of one lock in each space, per minute. */
    static final int ALLOWANCE = 10;

    static final int SHORT_PER_SECOND = 50;
    static final int BUSY_SHORT_PER_SECOND = 20;

    /** A budget saves up for this long. */
    static final int BURST_SECONDS = 10;

    private static final int MAX_LOSSES = 32_768;
    private static final int COUNTER_BITS = 18;
    private static final long MINUTE_MILLIS = 60_000;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    // Locks that share a counter use up each other's allowance, with other partners each minute.
    private final byte[] lostCounts = new byte[1 << COUNTER_BITS];
    private final byte[] longCounts = new byte[1 << COUNTER_BITS];
    private final byte[] shortCounts = new byte[1 << COUNTER_BITS];

    /** The lowest token of the next hold, by the hash of a name whose hold was lost. */
    private final Map<Long, Long> losses = new LinkedHashMap<>();

    private final Budget shortBudget = new Budget(SHORT_PER_SECOND);
    private final Budget busyBudget = new Budget(BUSY_SHORT_PER_SECOND);
    private long minute;

    /** Returns the space for the hold, or null if it is only counted. */
    @Nullable Space admit(HoldRecord hold) {
        long nowMillis = hold.endedMillis();
        if (nowMillis / MINUTE_MILLIS != minute) {
            minute = nowMillis / MINUTE_MILLIS;
            Arrays.fill(lostCounts, (byte) 0);
            Arrays.fill(longCounts, (byte) 0);
            Arrays.fill(shortCounts, (byte) 0);
        }
        long hash = hash(hold);
        if (track(hash, hold)) {
            return tryCount(lostCounts, hash) ? Space.LOST : Space.OFTEN_LOST;
        }
        if (nowMillis - hold.beganMillis() > SHORT_MILLIS) {
            return tryCount(longCounts, hash) ? Space.LONG : Space.BUSY;
        }
        if (tryCount(shortCounts, hash) && shortBudget.tryTake(nowMillis)) {
            return Space.SHORT;
        }
        return busyBudget.tryTake(nowMillis) ? Space.BUSY : null;
    }

    /** Learns which losses still await their next hold, from a hold that was stored earlier. */
    void restore(HoldRecord hold) {
        boolean unused = track(hash(hold), hold);
    }

    /** Returns whether the hold was lost, or is the next one after a loss. */
    private boolean track(long hash, HoldRecord hold) {
        if (hold.outcome().isLoss()) {
            losses.remove(hash);
            losses.put(hash, hold.firstTokenAfter());
            if (losses.size() > MAX_LOSSES) {
                losses.remove(losses.keySet().iterator().next());
            }
            return true;
        }
        Long firstToken = losses.isEmpty() ? null : losses.get(hash);
        return firstToken != null && hold.token() >= firstToken && losses.remove(hash, firstToken);
    }

    private boolean tryCount(byte[] counts, long hash) {
        long mixed = (hash ^ (minute * FNV_PRIME)) * GOLDEN_RATIO;
        int at = (int) (mixed >>> (Long.SIZE - COUNTER_BITS));
        if (counts[at] >= ALLOWANCE) {
            return false;
        }
        counts[at]++;
        return true;
    }

    /** Among millions of names, {@link String#hashCode} would collide. */
    private static long hash(HoldRecord hold) {
        String name = hold.name().value();
        long hash = GOLDEN_RATIO;
        for (int at = 0; at < name.length(); at++) {
            hash = (hash ^ name.charAt(at)) * FNV_PRIME;
        }
        return hash ^ (hash >>> Integer.SIZE);
    }

    /** A token bucket that starts full. */
    private static final class Budget {
        private static final long SECOND_MILLIS = 1_000;

        private final long costMillis;
        private long spentUntilMillis = Long.MIN_VALUE;

        Budget(int perSecond) {
            costMillis = SECOND_MILLIS / perSecond;
        }

        boolean tryTake(long nowMillis) {
            long from = Math.max(spentUntilMillis, nowMillis - BURST_SECONDS * SECOND_MILLIS);
            if (from + costMillis > nowMillis) {
                return false;
            }
            spentUntilMillis = from + costMillis;
            return true;
        }
    }
}
