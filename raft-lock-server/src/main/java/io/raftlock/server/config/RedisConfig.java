package io.raftlock.server.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the Redis port. The leader's limits apply, even if the leader has no Redis port.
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
