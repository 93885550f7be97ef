package io.raftlock.server.lock;

/**
 * How long the keys of the Redis port may live. The limits are replicated, so that a cluster
 * restored from a backup knows how long clients may still rely on their old keys.
 *
 * @param maxTtlMillis the maximum TTL of a key
 * @param allowsNoExpiry whether a key may have no expiry
 * @param graceMillis the default restore grace period; equal to the maximum TTL before format 7
 * @param longestMillis the longest TTL that any key has had; 0 before format 7, and in commands
 */
public record KeyLimits(
        long maxTtlMillis, boolean allowsNoExpiry, long graceMillis, long longestMillis) {
    /** The limits of a cluster that has never served a key. */
    public static final KeyLimits NONE = new KeyLimits(0, false);

    /** The client name in the sessions of the Redis port. Part of the log format. */
    public static final String CLIENT_NAME = "redis";

    /** Creates limits for log format 6, in which the restore grace period is the maximum TTL. */
    public KeyLimits(long maxTtlMillis, boolean allowsNoExpiry) {
        this(maxTtlMillis, allowsNoExpiry, maxTtlMillis, 0);
    }

    /** Returns a copy with the given {@link #longestMillis}. */
    public KeyLimits withLongest(long millis) {
        return new KeyLimits(maxTtlMillis, allowsNoExpiry, graceMillis, millis);
    }
}
