package io.raftlock.server.history;

import io.raftlock.server.lock.Command;
import io.raftlock.server.log.LeaderLog;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

/**
 * Publishes the offset between the leader's wall clock and the cluster clock through the Raft log.
 * An instance serves one term. It announces the offset only after a hold has begun or ended, so an
 * idle cluster writes nothing. Owned by the history thread.
 */
final class ClockAnnouncer {
    /**
     * How often the announcement is repeated, because a follower that catches up from a snapshot
     * does not see the announcements in the entries that it skips.
     */
    private static final long REPEAT_MILLIS = 15_000;

    /**
     * The largest change in the offset that is ignored. A larger one means that the wall clock was
     * adjusted.
     */
    private static final long TOLERANCE_MILLIS = 250;

    private final long term;
    private final LeaderLog log;
    private final LongSupplier clusterMillis;
    private final LongSupplier epochMillis;

    private Command.@Nullable AnnounceClock announcement;

    /**
     * The cluster time of the last valid measurement. If the next one finds a different offset,
     * that offset applies after this time.
     */
    private long lastMeasuredMillis;

    private long nextAnnouncementMillis;
    private boolean haveHoldsChanged;

    /**
     * Creates the announcer for a term.
     *
     * @param previousTermEndMillis the cluster clock at the end of the previous term
     */
    ClockAnnouncer(
            long term,
            long previousTermEndMillis,
            LeaderLog log,
            LongSupplier clusterMillis,
            LongSupplier epochMillis) {
        this.term = term;
        this.log = log;
        this.clusterMillis = clusterMillis;
        this.epochMillis = epochMillis;
        lastMeasuredMillis = previousTermEndMillis;
    }

    long term() {
        return term;
    }

    void markHoldsChanged() {
        haveHoldsChanged = true;
    }

    /**
     * Measures the offset between the clocks, and returns the announcement for it, or null if the
     * offset is not known yet.
     */
    Command.@Nullable AnnounceClock measure() {
        long wallMillis = epochMillis.getAsLong();
        long nowMillis = clusterMillis.getAsLong();
        // Discard the measurement if the process was paused between the readings.
        if (Math.abs(epochMillis.getAsLong() - wallMillis) < TOLERANCE_MILLIS / 10) {
            long offset = wallMillis - nowMillis;
            if (announcement == null
                    || Math.abs(offset - announcement.offsetMillis()) > TOLERANCE_MILLIS) {
                announcement = new Command.AnnounceClock(lastMeasuredMillis, offset);
                nextAnnouncementMillis = 0;
            }
            lastMeasuredMillis = nowMillis;
        }
        return announcement;
    }

    void announceIfDue() {
        if (announcement != null
                && haveHoldsChanged
                && lastMeasuredMillis >= nextAnnouncementMillis) {
            haveHoldsChanged = false;
            nextAnnouncementMillis = lastMeasuredMillis + REPEAT_MILLIS;
            // The result is ignored: if the proposal fails, other nodes mark their times as
            // estimates.
            log.propose(term, announcement, verdict -> {});
        }
    }
}
