package io.raftlock.server.lock;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;

/**
 * Receives events about holds while an entry is applied. An observer cannot affect the state, and
 * must not block. Latches are not reported.
 */
public interface HoldObserver {
    HoldObserver NONE = new HoldObserver() {};

    default void granted(LockName name) {}

    /** Called when a non-waiting acquire finds the lock held, or a wait is abandoned. */
    default void failed(LockName name) {}

    /** Called when a hold ends, once for each of its locks. */
    default void ended(HoldRecord hold) {}

    /** Called when the leader announces the offset between its wall clock and the cluster clock. */
    default void clockAnnounced(Command.AnnounceClock clock) {}

    /**
     * Called after an entry has been applied.
     *
     * @param previousPosition the {@linkplain HoldReports#position position} of the state before
     *     the entry
     */
    default void entryApplied(long previousPosition, long position, long clockMillis) {}
}
