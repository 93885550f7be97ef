package io.raftlock.server.raft.group;

/**
 * Decides when a snapshot is due, based on the work done since the last one. A restarted node must
 * replay that work before it can lead, so bounding only the time between snapshots is not enough.
 * Owned by the apply thread.
 */
final class SnapshotTrigger {
    /** Replaying this many commands takes two or three seconds. */
    static final long MIN_COMMANDS = 300_000;

    /**
     * Scales the threshold with the size of the state, since a larger state takes longer to write.
     * The cost of a snapshot thus stays proportional to the replay time that it saves.
     */
    private static final long COMMANDS_PER_RECORD = 2;

    private final int minEntries;
    private long commands;
    private long entries;

    /**
     * Creates a trigger.
     *
     * @param minEntries number of entries below which the engine takes no snapshot
     */
    SnapshotTrigger(int minEntries) {
        this.minEntries = minEntries;
    }

    void applied(int commandCount) {
        commands += commandCount;
        entries++;
    }

    /**
     * Returns whether to take a snapshot now, and resets the counts if so.
     *
     * @param records number of sessions, holds and waiters in the state
     */
    boolean isDue(long records) {
        if (commands < Math.max(MIN_COMMANDS, COMMANDS_PER_RECORD * records)
                || entries < minEntries) {
            return false;
        }
        reset();
        return true;
    }

    /** Resets the counts after a snapshot is taken or loaded. */
    void reset() {
        commands = 0;
        entries = 0;
    }
}
