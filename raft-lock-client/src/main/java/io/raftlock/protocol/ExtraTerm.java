package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The options of an acquire that have no place in {@link AcquireTerms}, which is released and gains
 * no components. A constant here is all that the wire, the log and snapshots need to carry one to
 * the state machine. Its value is a number, and 0 means that it is not set.
 */
public enum ExtraTerm {
    /**
     * 1 for a cached acquire on behalf of callers that wait in their client. It gets spare tokens
     * although others wait, and a recall with them.
     */
    HAND_OFF(128, 6),

    /**
     * The number of the acquire whose lock the calling thread took last and still holds. A hint,
     * with which the acquire bypasses the sets that wait for that thread. Since version 4.
     */
    NESTED_IN(129, 7);

    private final int field;
    private final int format;

    /**
     * @param field from 128 on, so that a node that does not know it refuses the acquire; above
     *     that of the constant before
     */
    ExtraTerm(int field, int format) {
        this.field = field;
        this.format = format;
    }

    /** The number of its optional field on the wire, and its code on disk. */
    public int field() {
        return field;
    }

    /** The first format of log entries and snapshots that has it. */
    public int format() {
        return format;
    }

    /** Returns the term with this number, or null. */
    public static @Nullable ExtraTerm find(int field) {
        for (ExtraTerm term : values()) {
            if (term.field == field) {
                return term;
            }
        }
        return null;
    }
}
