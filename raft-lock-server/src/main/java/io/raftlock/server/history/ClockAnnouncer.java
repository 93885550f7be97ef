package io.raftlock.server.history;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.LeaderLog;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

/**
 * Puts the leader's wall clock into the log, for one term. It does so only while holds begin or
 * end, so an idle cluster writes nothing. Owned by the history thread.
 */
final class ClockAnnouncer {
    /** Repeated for followers that have skipped the announcement by installing a snapshot. */
    private static final long REPEAT_MILLIS = 15_000;

    /** A larger change of the offset means that the wall clock was set. */
    private static final long TOLERANCE_MILLIS = 250;

    private final long term;
    private final LeaderLog log;
    private final LongSupplier clusterMillis;
    private final LongSupplier epochMillis;

    private Command.@Nullable AnnounceClock current;
    private long checkedMillis;
    private long dueMillis;
    private boolean hasActivity;

    /**
     * @param afterMillis the cluster clock at the end of the previous term
     */
    ClockAnnouncer(
            long term,
            long afterMillis,
            LeaderLog log,
            LongSupplier clusterMillis,
            LongSupplier epochMillis) {
        this.term = term;
        this.log = log;
        this.clusterMillis = clusterMillis;
        this.epochMillis = epochMillis;
        checkedMillis = afterMillis;
    }

    long term() {
        return term;
    }

    void holdsChanged() {
        hasActivity = true;
    }

    /** Compares the clocks. Returns their relation, or null if it is not known yet. */
    Command.@Nullable AnnounceClock measure() {
        long before = epochMillis.getAsLong();
        long nowMillis = clusterMillis.getAsLong();
        // The process may have been paused between the readings.
        if (Math.abs(epochMillis.getAsLong() - before) < TOLERANCE_MILLIS / 10) {
            long offset = before - nowMillis;
            if (current == null || Math.abs(offset - current.offsetMillis()) > TOLERANCE_MILLIS) {
                current = new Command.AnnounceClock(checkedMillis, offset);
                dueMillis = 0;
            }
            checkedMillis = nowMillis;
        }
        return current;
    }

    void announceIfDue() {
        if (current != null
                && hasActivity
                && checkedMillis >= dueMillis
                && log.read(LockStateMachine::format) >= current.requiredFormat()) {
            hasActivity = false;
            dueMillis = checkedMillis + REPEAT_MILLIS;
            // Without the announcement, other nodes mark their times as estimates.
            log.propose(term, current, verdict -> {});
        }
    }
}
