package io.raftlock.protocol;

import java.util.Comparator;
import java.util.Locale;

/**
 * One hold in the history of a lock. Inside a node, its times are on the cluster clock; in a
 * response, they are epoch times. A time of 0 means unknown.
 *
 * @param id where the hold ended in the log, or {@link Id#OPEN}
 * @param lastToken the highest token that the holder could have used; greater than {@code token} if
 *     the client cached the lock
 * @param session the holder's session; 0 for a Redis key or a reservation
 * @param user the holder's user name; empty without authentication
 * @param isEstimated whether the epoch times are estimates, because the responding node never
 *     learned the wall-clock time of the node that was then the leader
 * @param forcedBy the user who forced the release, or is forcing that of a current hold, or empty
 * @param reason the reason given for the forced release, or empty
 */
public record HoldRecord(
        Id id,
        LockName name,
        Kind kind,
        long token,
        long lastToken,
        SessionId session,
        ClientMetadata client,
        String user,
        String metadata,
        long beganMillis,
        long endedMillis,
        boolean isEstimated,
        Outcome outcome,
        String forcedBy,
        String reason) {

    public static final Comparator<HoldRecord> NEWEST_FIRST =
            Comparator.comparing(HoldRecord::id).thenComparingLong(HoldRecord::token).reversed();

    /** Returns the outcome in words. */
    public String outcomeText() {
        return outcome == Outcome.HELD && !forcedBy.isEmpty() ? "being released" : outcome.text();
    }

    /**
     * Identifies a record, and is the same on all nodes.
     *
     * @param position the log position of the entry that ended the hold; comparable with fencing
     *     tokens
     * @param ordinal the index among the holds that this entry ended
     */
    public record Id(long position, int ordinal) implements Comparable<Id> {
        /** The id of a hold that has not ended. */
        public static final Id OPEN = new Id(Long.MAX_VALUE, 0);

        /** Sorts before all records. */
        public static final Id START = new Id(0, 0);

        /**
         * Parses the result of {@link #toString}.
         *
         * @throws IllegalArgumentException if the text is anything else
         */
        public static Id parse(String text) {
            if (!text.matches("[0-9]{1,19}-[0-9]{1,9}")) {
                throw new IllegalArgumentException("invalid hold id");
            }
            int dash = text.indexOf('-');
            return new Id(
                    Long.parseLong(text.substring(0, dash)),
                    Integer.parseInt(text.substring(dash + 1)));
        }

        @Override
        public int compareTo(Id other) {
            int order = Long.compare(position, other.position);
            return order != 0 ? order : Integer.compare(ordinal, other.ordinal);
        }

        @Override
        public String toString() {
            return position + "-" + ordinal;
        }
    }

    /** An enum with a numeric code for the protocol and the history store, and a name for JSON. */
    public interface Coded {
        int code();

        String name();

        /** Returns the name used in JSON, such as {@code session-expired}. */
        default String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** How the lock was held. */
    public enum Kind implements Coded {
        MUTEX(1),
        READ(2),
        WRITE(3),
        SEMAPHORE(4),
        /** A key of the Redis port. */
        KEY(5),
        /**
         * A hold without a session. It keeps the lock unavailable after a hold was detached, or
         * ended before its minimum hold time had passed.
         */
        RESERVATION(6);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    /** Why a hold ended, or {@link #HELD} if it has not ended. */
    public enum Outcome implements Coded {
        HELD(0, "still held"),
        RELEASED(1, "released"),
        SESSION_CLOSED(2, "released, session closed"),
        SESSION_EXPIRED(3, "session expired"),
        TIME_LIMIT(4, "time limit reached"),
        FORCED(5, "forced"),
        /** A key or a reservation reached its expiry, which is a normal way for it to end. */
        EXPIRED(6, "expired"),
        CANCELLED(7, "cancelled before the caller got it"),
        /** The holder turned the hold into a reservation; see {@link Request.DetachHold}. */
        DETACHED(8, "detached"),
        /** A client acquired the reserved lock with a {@link Request.TakeUp}. */
        TAKEN_UP(9, "taken up"),
        REPLACED(10, "overwritten with another value"),
        /**
         * The client could not renew its lease, and closed the session without waiting for its
         * expiry.
         */
        GAVE_UP(11, "holder gave up its lease");

        private final int code;
        private final String text;

        Outcome(int code, String text) {
            this.code = code;
            this.text = text;
        }

        @Override
        public int code() {
            return code;
        }

        public String text() {
            return text;
        }

        /** Whether the lock was taken from a holder that may still have been using it. */
        public boolean isLoss() {
            return this == SESSION_EXPIRED
                    || this == GAVE_UP
                    || this == TIME_LIMIT
                    || this == FORCED;
        }
    }

    public HoldRecord withTimes(
            long newBeganMillis, long newEndedMillis, boolean areTimesEstimated) {
        return new HoldRecord(
                id,
                name,
                kind,
                token,
                lastToken,
                session,
                client,
                user,
                metadata,
                newBeganMillis,
                newEndedMillis,
                areTimesEstimated,
                outcome,
                forcedBy,
                reason);
    }

    /** Returns the lowest token that the next holder of the lock can have. */
    public long firstTokenAfter() {
        // The next holder of a mutex may have got its token when it joined the queue.
        boolean isShared = kind == Kind.READ || kind == Kind.WRITE || kind == Kind.SEMAPHORE;
        return isShared ? Math.max(id.position(), lastToken + 1) : lastToken + 1;
    }

    /** Returns the total length of this record's strings, in characters. */
    public int textLength() {
        return name.value().length()
                + client.name().length()
                + client.host().length()
                + user.length()
                + metadata.length()
                + forcedBy.length()
                + reason.length();
    }
}
