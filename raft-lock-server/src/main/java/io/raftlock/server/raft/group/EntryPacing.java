package io.raftlock.server.raft.group;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Decides when the waiting commands become an entry. Owned by the thread that appends; reads no
 * clock itself.
 *
 * <p>An entry costs far more than a command. Callers often send their next command as soon as their
 * entry is settled, so the proposer lingers briefly to batch them together again. The linger time
 * is the last entry's time in flight, within limits, and so adapts to the speed of the cluster.
 * With only a few callers there is no lingering, unless all waiting commands would merely join a
 * lock's queue: the holder's release often follows, and would have to wait behind their entry.
 *
 * <p>With slow disks or links, an independent caller would wait for the entry in flight, the linger
 * time and its own entry. There, a small batch is held back for half a commit time at most.
 */
final class EntryPacing {
    /**
     * The batch size that is appended without lingering, even while other entries are in flight. A
     * lower value would split hundreds of callers over ever more entries.
     */
    static final int FULL_BATCH_SIZE = 128;

    /**
     * The minimum number of expected callers worth lingering for. With fewer, the wait would too
     * often be for callers that do not return.
     */
    static final int MIN_CALLERS_TO_LINGER = 8;

    /**
     * The minimum linger time, measured from when the last entry was settled. A longer wait would
     * too often be for callers that do not return.
     */
    static final long MIN_LINGER_NANOS = 600_000;

    /** The maximum linger time, which bounds the delay of a lone command. */
    static final long MAX_LINGER_NANOS = 5_000_000;

    /** Many callers need longer to return, and get up to twice the usual linger time. */
    private static final long LINGER_NANOS_PER_CALLER = 40_000;

    /** Commits below this are bound by CPU time, so overlapping them would only add work. */
    private static final long SLOW_COMMIT_NANOS = 2_500_000;

    /** The most that one sample raises the commit time, so that a stall hardly counts. */
    private static final long MAX_RISE_NANOS = 50_000;

    private final int maxInFlight;

    /** An estimate of the time that an entry needs if nothing delays it. */
    private long commitNanos;

    private boolean isHoldingBack;
    private long heldSinceNanos;
    private int expectedCommands;
    private long appendedNanos;
    private long settledNanos;
    private long lingerNanos = MIN_LINGER_NANOS;

    /** Creates a pacing that allows up to {@code maxInFlight} entries in flight. */
    EntryPacing(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /** Records that an entry was appended. */
    void appended(long nowNanos) {
        appendedNanos = nowNanos;
        isHoldingBack = false;
    }

    /** Records how long an entry was in flight. */
    void commitTook(long nanos) {
        commitNanos = Math.min(nanos, commitNanos + MAX_RISE_NANOS);
    }

    /**
     * Records that entries were settled.
     *
     * @param commands number of commands in them
     * @param waiting number of commands already waiting
     */
    void settled(int commands, int waiting, long nowNanos) {
        expectedCommands = Math.min(FULL_BATCH_SIZE, commands + waiting);
        settledNanos = nowNanos;
        long inFlightNanos = nowNanos - appendedNanos;
        long returnNanos = Math.min(2 * inFlightNanos, expectedCommands * LINGER_NANOS_PER_CALLER);
        long wantedNanos = Math.max(inFlightNanos, returnNanos);
        lingerNanos = Math.max(MIN_LINGER_NANOS, Math.min(MAX_LINGER_NANOS, wantedNanos));
    }

    /**
     * Returns whether to append the waiting commands now. There must be at least one.
     *
     * @param isUrgent returns whether one of them does more than join a queue; called only if the
     *     result depends on it
     */
    boolean isDue(int waiting, int inFlight, long nowNanos, BooleanSupplier isUrgent) {
        if (!isHoldingBack) {
            isHoldingBack = true;
            heldSinceNanos = nowNanos;
        }
        if (limitsDelay(waiting, inFlight) && nowNanos - latestNanos() >= 0) {
            return true;
        }
        if (inFlight > 0) {
            return waiting >= FULL_BATCH_SIZE && inFlight < maxInFlight;
        }
        if (nowNanos - settledNanos >= lingerNanos) {
            return true;
        }
        if (waiting >= MIN_CALLERS_TO_LINGER) {
            return waiting >= expectedCommands;
        }
        return expectedCommands < MIN_CALLERS_TO_LINGER && isUrgent.getAsBoolean();
    }

    /**
     * Returns when the commands that are held back become due, unless only a commit can do that.
     */
    OptionalLong deadlineNanos(int waiting, int inFlight) {
        long lingerEndNanos = settledNanos + lingerNanos;
        if (limitsDelay(waiting, inFlight)
                && (inFlight > 0 || latestNanos() - lingerEndNanos < 0)) {
            return OptionalLong.of(latestNanos());
        }
        return inFlight == 0 ? OptionalLong.of(lingerEndNanos) : OptionalLong.empty();
    }

    private boolean limitsDelay(int waiting, int inFlight) {
        return commitNanos >= SLOW_COMMIT_NANOS
                && waiting < MIN_CALLERS_TO_LINGER
                && inFlight < maxInFlight;
    }

    private long latestNanos() {
        return heldSinceNanos + commitNanos / 2;
    }
}
