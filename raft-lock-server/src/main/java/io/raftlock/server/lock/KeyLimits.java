package io.raftlock.server.lock;

/**
 * How long the keys of the Redis port may live. Replicated, so that a restore knows for how long
 * their holders may rely on them.
 *
 * @param maxTtlMillis the most time that a key may have left
 * @param allowsNoExpiry whether a key may have no expiry
 * @param graceMillis for which a restored cluster waits by default. Before format 7, the maximum
 * @param longestMillis the most time that a key has had left; 0 before format 7, and in commands
 */
public record KeyLimits(
        long maxTtlMillis, boolean allowsNoExpiry, long graceMillis, long longestMillis) {
    /** Those of a cluster that has never served a key. */
    public static final KeyLimits NONE = new KeyLimits(0, false);

    /** The client name in the sessions of the Redis port. Part of the log format. */
    public static final String CLIENT_NAME = "redis";

    /** Makes limits as format 6 has them. */
    public KeyLimits(long maxTtlMillis, boolean allowsNoExpiry) {
        this(maxTtlMillis, allowsNoExpiry, maxTtlMillis, 0);
    }

    /** Returns the limits to use in that format. Format 6 must cover every expiry by its grace. */
    public KeyLimits inFormat(int format) {
        return format >= Snapshot.NESTING_FORMAT
                ? this
                : new KeyLimits(graceMillis, allowsNoExpiry);
    }

    public KeyLimits withLongest(long millis) {
        return new KeyLimits(maxTtlMillis, allowsNoExpiry, graceMillis, millis);
    }
}
