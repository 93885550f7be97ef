package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * An acquire option (not a Raft term) that travels as an optional field, unlike the {@link
 * AcquireTerms}. Adding a constant here is enough to carry an option through the wire, the log and
 * snapshots. An option's value is a number, and 0 means that it is not set.
 */
public enum ExtraTerm {
    /**
     * Set to {@link ExtraTerms#NO_TICKET} if the client can take part in early hand-over. Such a
     * claim is <i>marked</i>. If it has to wait, the state machine replaces the value with its
     * <i>ticket</i>: the token of the log position at which it was queued.
     */
    EARLY_HAND_OVER(5, 9),

    /**
     * Set to 1 if the client wants to cache the lock and hand it from one locally queued caller to
     * the next. The {@link Response.Grant} then includes spare fencing tokens for those callers
     * even if the lock has waiters in the cluster. If there are such waiters, the client also gets
     * a {@link Response.Recall}.
     */
    HAND_OFF(128, 6),

    /**
     * The request number of the enclosing acquire: the calling thread's most recent acquire whose
     * lock it still holds. This hint lets the new acquire bypass lock sets that are waiting for a
     * lock that the thread holds.
     */
    NESTED_IN(129, 7);

    static final List<ExtraTerm> ALL = List.of(values());

    private final int field;
    private final int format;

    /**
     * Declares an option.
     *
     * @param field the field number, which must exceed that of the previous constant. A node that
     *     does not know the option ignores it below 128, and otherwise refuses the acquire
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

    /** Returns the option with this field number, or null. */
    public static @Nullable ExtraTerm find(int field) {
        for (ExtraTerm option : ALL) {
            if (option.field == field) {
                return option;
            }
        }
        return null;
    }
}
