package io.raftlock.server.log;

import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Snapshot;

/**
 * Receives events of the log, in order, on the apply thread, which it must not block. Ignores those
 * that it does not override.
 */
public interface LogListener {

    /** The next entry is the first of that term that this node applies. */
    default void termBegan(long term) {}

    /** An entry was applied. The verdicts on its commands have been given before. */
    default void applied(long index, Applied applied) {}

    /** As {@link #applied(long, Applied)}, for a listener that needs the commands as well. */
    default void applied(long index, Entry entry, Applied applied) {
        applied(index, applied);
    }

    /** All entries that were ready have been applied: what was written for them can be flushed. */
    default void batchEnded() {}

    /**
     * This node leads. All entries of earlier terms have been applied, and none of this term. Can
     * be called twice for one term.
     *
     * @param state at this position of the log
     */
    default void leaderStarted(long term, Snapshot state) {}

    /** This node accepts proposals from now on, until it no longer leads. */
    default void leaderReady() {}

    /** This node has learned that another member leads. */
    default void leaderHeard(String memberId) {}

    /** This node no longer leads. Can be called without a start before. */
    default void leaderStopped() {}
}
