package io.raftlock.server.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the Redis port. The limits on keys are taken from the leader's configuration,
 * even if the leader has no Redis port.
 *
 * @param address where this node serves Redis clients, if at all
 * @param maxTtl the maximum remaining lifetime of a key
 * @param allowsNoExpiry whether a key may have no expiry
 */
public record RedisConfig(Optional<HostPort> address, Duration maxTtl, boolean allowsNoExpiry) {
    /** The name of the configuration key for {@link #address}. */
    public static final String ADDRESS = "redis-address";

    public RedisConfig {
        ConfigKeys.REDIS_MAX_TTL.check(maxTtl);
    }
}
