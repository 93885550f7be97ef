package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Additional acquire options. They cannot go into {@link AcquireTerms}, whose components cannot
 * change because that record has been released. Adding a constant here is enough to carry an option
 * through the wire, the log and snapshots. An option's value is a number, and 0 means that it is
 * not set.
 */
public enum ExtraTerm {
    /**
     * Set to 1 for a cached acquire on behalf of callers queued in the client. Its {@link
     * Response.Grant} has spare tokens even if the lock has waiters, in which case the client also
     * gets a {@link Response.Recall}.
     */
    HAND_OFF(128, 6),

    /**
     * The request number of the acquire whose lock the calling thread took last and still holds.
     * This hint lets the new acquire bypass lock sets that are waiting for that thread. Since
     * version 4.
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

    /** Returns the number of this option's field on the wire, which is also its code on disk. */
    public int field() {
        return field;
    }

    /** Returns the first format of log entries and snapshots that supports this option. */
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
