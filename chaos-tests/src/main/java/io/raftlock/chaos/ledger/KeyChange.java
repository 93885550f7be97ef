package io.raftlock.chaos.ledger;

/**
 * A change of a Redis key, according to the log.
 *
 * @param value of the key, which is the id of the call that set it; 0 if it is not such an id
 * @param token of the key's hold
 */
public record KeyChange(long position, Kind kind, String lock, long value, long token) {

    /** The kinds of changes. An expiry is not one: it only ends the key's hold. */
    public enum Kind {
        /** A free name, or a hold that was waited for, became a key. */
        SET,
        EXTENDED,
        DELETED,
        /** A forced release removed the value. The name stays in use for the grace period. */
        REVOKED
    }
}
