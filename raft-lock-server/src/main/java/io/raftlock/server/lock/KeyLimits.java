package io.raftlock.server.lock;

/**
 * How long the keys of the Redis port may live. Replicated, so that a restore knows for how long
 * their holders may rely on them.
 *
 * @param maxTtlMillis the most time that a key may have left
 * @param allowsNoExpiry whether a key may have no expiry
 */
public record KeyLimits(long maxTtlMillis, boolean allowsNoExpiry) {
    /** Those of a cluster that has never served a key. */
    public static final KeyLimits NONE = new KeyLimits(0, false);

    /** The client name in the sessions of the Redis port. Part of the log format. */
    public static final String CLIENT_NAME = "redis";
}
