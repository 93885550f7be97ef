package io.raftlock.server.log;

import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Snapshot;

/**
 * Receives log events in order on the apply thread. Implementations must not block. Events are
 * ignored by default.
 */
public interface LogListener {

    /** Called before this node applies its first entry of the given term. */
    default void termBegan(long term) {}

    /**
     * Called after an entry has been applied and the {@link Verdict}s on its commands have been
     * delivered.
     */
    default void applied(long index, Applied applied) {}

    /** As {@link #applied(long, Applied)}, for a listener that needs the commands as well. */
    default void applied(long index, Entry entry, Applied applied) {
        applied(index, applied);
    }

    /**
     * Called after all available entries have been applied, so that their output can be flushed.
     */
    default void batchEnded() {}

    /**
     * Called when this node becomes the leader, after all entries of earlier terms have been
     * applied and before any of this term. May be called twice for one term.
     *
     * @param state the state at this position of the log
     */
    default void leaderStarted(long term, Snapshot state) {}

    /** Called when this node starts to accept proposals, which it does until it steps down. */
    default void leaderReady() {}

    /** Called when this node learns that another member is the leader. */
    default void leaderHeard(String memberId) {}

    /** Called when this node steps down, possibly without a preceding {@link #leaderStarted}. */
    default void leaderStopped() {}
}
