package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Additional acquire options. They cannot go into {@link AcquireTerms}, whose components are frozen
 * since its release. Adding a constant here is enough to carry an option through the wire, the log
 * and snapshots. Its value is a number, and 0 means that it is not set.
 */
public enum ExtraTerm {
    /**
     * Set to 1 for a cached acquire on behalf of callers queued in the client. It gets spare tokens
     * even if the lock has waiters, along with a recall.
     */
    HAND_OFF(128, 6),

    /**
     * The number of the acquire whose lock the calling thread took last and still holds. This hint
     * lets the acquire bypass the sets that wait for that thread. Since version 4.
     */
    NESTED_IN(129, 7);

    private final int field;
    private final int format;

    /**
     * Declares an option.
     *
     * @param field at least 128, so that a node that does not know it refuses the acquire, and
     *     greater than that of the previous constant
     */
    ExtraTerm(int field, int format) {
        this.field = field;
        this.format = format;
    }

    /** The number of its optional field on the wire, and its code on disk. */
    public int field() {
        return field;
    }

    /** The first format of log entries and snapshots that supports it. */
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
