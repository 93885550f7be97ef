package io.raftlock.server.lock;

/**
 * The position of a command in the log: the index of its entry, and its slot in that entry.
 * Positions increase along the log, even across leader changes; a grant's fencing token is derived
 * from its position.
 */
public record LogPosition(long value) {
    private static final int SLOT_BITS = 12;

    /** The maximum number of commands in an entry. */
    public static final int MAX_BATCH = 1 << SLOT_BITS;

    /** Returns the position of a slot in the entry with the given log index. */
    public static LogPosition of(long index, int slot) {
        Invariant.check(
                index >= 0 && index < 1L << (Long.SIZE - 1 - SLOT_BITS), "index must be in range");
        Invariant.check(slot >= 0 && slot < MAX_BATCH, "slot must be in range");
        return new LogPosition(index << SLOT_BITS | slot);
    }

    public long index() {
        return value >>> SLOT_BITS;
    }
}
