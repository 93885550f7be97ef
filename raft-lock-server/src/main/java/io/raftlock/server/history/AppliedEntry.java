package io.raftlock.server.history;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Command;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** What one log entry did to holds. Filled by the apply thread, then read by the history thread. */
final class AppliedEntry {
    final List<HoldRecord> ended = new ArrayList<>(0);
    final List<LockName> granted = new ArrayList<>(0);
    final List<LockName> failed = new ArrayList<>(0);
    Command.@Nullable AnnounceClock announcement;

    /** The position of the state before this entry. */
    long previous;

    long position;
    long term;
    long clockMillis;

    /** An estimate of the heap that this keeps alive. */
    long bytes;

    /** Whether some of the holds that it ended did not fit into the queue. */
    boolean isTruncated;

    boolean concernsHolds() {
        return !ended.isEmpty() || !granted.isEmpty();
    }
}
