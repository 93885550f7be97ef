package io.raftlock.server.raft.group;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Decides when the waiting commands become an entry. Owned by the thread that appends; reads no
 * clock itself.
 *
 * <p>An entry costs far more than a command. Callers often send their next command as soon as their
 * entry is <i>settled</i> (its commands have their results), so the {@link Proposer}
 * <i>lingers</i>: it waits briefly to batch those next commands into one entry. The linger time is
 * the last entry's time in flight, within limits, and so adapts to the speed of the cluster.
 *
 * <p>With only a few callers, the proposer lingers only if all waiting commands would merely join a
 * lock's queue. The holder's release often follows such commands, and can then share their entry
 * instead of waiting behind it.
 *
 * <p>With slow disks or links, a caller that is out of step with the others would wait three times:
 * for the entry in flight, for the linger time and for its own entry. When commits are slow, a
 * small batch is therefore held back for at most half the commit time.
 */
final class EntryPacing {
    /**
     * The batch size that is appended without lingering, even while other entries are in flight. A
     * lower value would split hundreds of callers over ever more entries.
     */
    static final int FULL_BATCH_SIZE = 128;

    /**
     * The minimum number of expected callers worth lingering for. With fewer, the proposer would
     * too often wait for commands that never come.
     */
    static final int MIN_CALLERS_TO_LINGER = 8;

    /**
     * The minimum linger time, measured from when the last entry was settled. With a higher
     * minimum, the proposer would too often wait for commands that never come.
     */
    static final long MIN_LINGER_NANOS = 600_000;

    /** The maximum linger time, which bounds the delay of a lone command. */
    static final long MAX_LINGER_NANOS = 5_000_000;

    /**
     * The linger time per expected caller. The more callers there are, the longer they need to send
     * their next commands, so the linger time grows with their number, up to twice the last entry's
     * time in flight.
     */
    private static final long LINGER_NANOS_PER_CALLER = 40_000;

    /** Commits faster than this are bound by CPU time, so overlapping them would only add work. */
    private static final long SLOW_COMMIT_NANOS = 2_500_000;

    /**
     * The maximum increase of {@link #commitNanos} per sample, so that one stall barely affects the
     * estimate.
     */
    private static final long MAX_ESTIMATE_INCREASE_NANOS = 50_000;

    private final int maxInFlight;

    /** The estimated time to commit an entry if nothing delays it. */
    private long commitNanos;

    private boolean isHoldingBack;
    private long heldSinceNanos;
    private int expectedCommands;
    private long appendedNanos;
    private long settledNanos;
    private long lingerNanos = MIN_LINGER_NANOS;

    /** Creates an instance that allows up to {@code maxInFlight} entries in flight. */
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
        commitNanos = Math.min(nanos, commitNanos + MAX_ESTIMATE_INCREASE_NANOS);
    }

    /**
     * Records that entries were settled.
     *
     * @param commands number of commands in the settled entries
     * @param waitingCommands number of commands already waiting
     */
    void settled(int commands, int waitingCommands, long nowNanos) {
        expectedCommands = Math.min(FULL_BATCH_SIZE, commands + waitingCommands);
        settledNanos = nowNanos;
        long inFlightNanos = nowNanos - appendedNanos;
        long nextCommandsNanos =
                Math.min(2 * inFlightNanos, expectedCommands * LINGER_NANOS_PER_CALLER);
        long targetLingerNanos = Math.max(inFlightNanos, nextCommandsNanos);
        lingerNanos = Math.clamp(targetLingerNanos, MIN_LINGER_NANOS, MAX_LINGER_NANOS);
    }

    /**
     * Returns whether to append the waiting commands now. There must be at least one.
     *
     * @param isUrgent returns whether any waiting command does more than join a queue; called only
     *     if the result depends on it
     */
    boolean isDue(
            int waitingCommands, int entriesInFlight, long nowNanos, BooleanSupplier isUrgent) {
        if (!isHoldingBack) {
            isHoldingBack = true;
            heldSinceNanos = nowNanos;
        }
        if (hasHoldBackDeadline(waitingCommands, entriesInFlight)
                && nowNanos - holdBackDeadlineNanos() >= 0) {
            return true;
        }
        if (entriesInFlight > 0) {
            return waitingCommands >= FULL_BATCH_SIZE && entriesInFlight < maxInFlight;
        }
        if (nowNanos - settledNanos >= lingerNanos) {
            return true;
        }
        if (waitingCommands >= MIN_CALLERS_TO_LINGER) {
            return waitingCommands >= expectedCommands;
        }
        return expectedCommands < MIN_CALLERS_TO_LINGER && isUrgent.getAsBoolean();
    }

    /**
     * Returns when the commands that are held back become due, or empty if they must wait for a
     * commit.
     */
    OptionalLong deadlineNanos(int waitingCommands, int entriesInFlight) {
        long lingerEndNanos = settledNanos + lingerNanos;
        if (hasHoldBackDeadline(waitingCommands, entriesInFlight)
                && (entriesInFlight > 0 || holdBackDeadlineNanos() - lingerEndNanos < 0)) {
            return OptionalLong.of(holdBackDeadlineNanos());
        }
        return entriesInFlight == 0 ? OptionalLong.of(lingerEndNanos) : OptionalLong.empty();
    }

    private boolean hasHoldBackDeadline(int waitingCommands, int entriesInFlight) {
        return commitNanos >= SLOW_COMMIT_NANOS
                && waitingCommands < MIN_CALLERS_TO_LINGER
                && entriesInFlight < maxInFlight;
    }

    private long holdBackDeadlineNanos() {
        return heldSinceNanos + commitNanos / 2;
    }
}
