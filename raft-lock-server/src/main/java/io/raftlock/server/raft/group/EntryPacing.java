package io.raftlock.server.raft.group;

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

    private final int maxInFlight;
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
        lingerNanos = Math.max(MIN_LINGER_NANOS, Math.min(MAX_LINGER_NANOS, inFlightNanos));
    }

    /**
     * Returns whether to append the waiting commands now. There must be at least one.
     *
     * @param isUrgent returns whether one of them does more than join a queue; called only if the
     *     result depends on it
     */
    boolean isDue(int waiting, int inFlight, long nowNanos, BooleanSupplier isUrgent) {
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

    /** Returns when the linger time ends. */
    long lingerDeadlineNanos() {
        return settledNanos + lingerNanos;
    }
}
