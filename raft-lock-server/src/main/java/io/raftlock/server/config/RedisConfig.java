package io.raftlock.server.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the Redis port. The leader's limits apply, whether or not it has the port.
 *
 * @param address where this node serves Redis clients, if at all
 * @param maxTtl the maximum remaining lifetime of a key
 * @param allowsNoExpiry whether a key may have no expiry
 */
public record RedisConfig(Optional<HostPort> address, Duration maxTtl, boolean allowsNoExpiry) {
    public static final String ADDRESS = "redis-address";
    static final String MAX_TTL = "redis.max-ttl";
    static final String ALLOW_NO_EXPIRY = "redis.allow-no-expiry";
    static final RedisConfig DEFAULT = new RedisConfig(Optional.empty(), Duration.ofDays(1), false);

    public RedisConfig {
        ServerConfig.requireWithin(MAX_TTL, maxTtl, Duration.ofSeconds(1), Duration.ofDays(1));
    }
}
