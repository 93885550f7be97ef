package io.raftlock.server.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the Redis port that came after {@link RedisConfig}. Internal, not public API.
 *
 * @param advertisedAddress where clients reach this node's port, if not at the default
 * @param grace how long a restored cluster waits for the holders of keys
 */
public record RedisOptions(int databases, Optional<HostPort> advertisedAddress, Duration grace) {
    static final String DATABASES = "redis.databases";
    static final String ADVERTISED_ADDRESS = "redis.advertised-address";
    static final RedisOptions DEFAULT =
            new RedisOptions(1, Optional.empty(), Duration.ofMinutes(10));

    private static final int MAX_DATABASES = 16;

    public RedisOptions {
        if (databases < 1 || databases > MAX_DATABASES) {
            throw new ConfigException(
                    DATABASES,
                    "found %d, expected a number from 1 to %d".formatted(databases, MAX_DATABASES));
        }
    }
}
