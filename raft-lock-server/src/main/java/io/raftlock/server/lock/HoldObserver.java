package io.raftlock.server.lock;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;

/**
 * Is told what becomes of holds while an entry is applied. It has no influence on the state, and
 * must not block. Latches are not reported.
 */
public interface HoldObserver {
    HoldObserver NONE = new HoldObserver() {};

    default void granted(LockName name) {}

    /** A try found the lock taken, or a wait was given up. */
    default void failed(LockName name) {}

    /** Called for each lock of the hold. */
    default void ended(HoldRecord hold) {}

    default void clockAnnounced(Command.AnnounceClock clock) {}

    /**
     * The entry has been applied.
     *
     * @param previous the {@linkplain HoldReports#position position} of the state before it
     */
    default void entryApplied(long previous, long position, long clockMillis) {}
}
