package io.raftlock.server.history;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Command;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The effects of one log entry on holds. Filled by the apply thread, then read by the history
 * thread.
 */
final class AppliedEntry {
    final List<HoldRecord> endedHolds = new ArrayList<>(0);
    final List<LockName> grantedLocks = new ArrayList<>(0);

    /** The lock name of each failed attempt to acquire. */
    final List<LockName> failedTries = new ArrayList<>(0);

    /**
     * The leader's report of the offset between its wall clock and the cluster clock, or null if
     * the entry contains none.
     */
    Command.@Nullable AnnounceClock announcement;

    /** The log position that the state machine had reached before this entry. */
    long previousPosition;

    long position;
    long term;
    long clockMillis;

    /** The estimated heap size that this object retains. */
    long bytes;

    /** Whether some of the holds that the entry ended did not fit into the {@link EntryQueue}. */
    boolean isTruncated;

    boolean beginsOrEndsHolds() {
        return !endedHolds.isEmpty() || !grantedLocks.isEmpty();
    }
}
