package io.raftlock.server.config;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The whole configuration of a node: a {@link ServerConfig}, and the settings that were added
 * later. These are kept separately because a public record cannot gain components without breaking
 * applications.
 */
public final class NodeConfig {
    private static final Duration DEFAULT_REDIS_RESTORE_GRACE = Duration.ofMinutes(10);

    /** The admin secret in the configuration files that are shipped for the trial cluster. */
    private static final String TRIAL_SECRET = "only-for-this-machine";

    private final ServerConfig server;

    /** The values that were set explicitly, by the names of their keys. */
    private final Map<String, Object> settings;

    NodeConfig(ServerConfig server, Map<String, Object> settings) {
        this.server = server;
        this.settings = Map.copyOf(settings);
        redis().address()
                .ifPresent(address -> server.requireUnusedAddress(RedisConfig.ADDRESS, address));
        if (server.adminSecret().filter(secret -> secret.matches(TRIAL_SECRET)).isPresent()
                && listensBeyondLoopback()) {
            throw new ConfigException(
                    ConfigKeys.ADMIN_SECRET.name(),
                    "found the public secret of the trial cluster on a node that other machines can reach: choose your own, or listen on 127.0.0.1 only");
        }
    }

    /** Returns the given configuration, with the defaults for all other settings. */
    public static NodeConfig of(ServerConfig server) {
        return new NodeConfig(server, Map.of());
    }

    /** Returns the value of a setting. Internal, not public API. */
    @SuppressWarnings("unchecked") // Each value comes from the parser of its key.
    public <T> T get(ConfigKey<T> key) {
        return (T) settings.getOrDefault(key.name(), key.defaultValue());
    }

    /** Returns the node's identity, addresses, members and limits. */
    public ServerConfig server() {
        return server;
    }

    /**
     * Returns how many bytes of heap the replicated state may use, or {@code defaultBytes} if no
     * limit is set.
     */
    public long stateBytesOr(long defaultBytes) {
        int stateMib = get(ConfigKeys.STATE_MIB);
        return stateMib == 0 ? defaultBytes : (long) stateMib << 20;
    }

    /** Whether the node may take part in bootstrapping a new cluster when it has no data. */
    public boolean mayBootstrap() {
        return get(ConfigKeys.BOOTSTRAP);
    }

    /** Returns this configuration with {@code bootstrap: false}. Internal, not public API. */
    public NodeConfig withoutBootstrap() {
        Map<String, Object> changed = new HashMap<>(settings);
        changed.put(ConfigKeys.BOOTSTRAP.name(), false);
        return new NodeConfig(server, changed);
    }

    /**
     * Whether a certificate needs the extended key usage {@code serverAuth} to be accepted as a
     * node certificate.
     */
    public boolean requiresExtendedKeyUsage() {
        return get(ConfigKeys.EXTENDED_KEY_USAGE);
    }

    /**
     * Returns the highest log format that the cluster adopts automatically. Only an operator may
     * raise the format further.
     */
    public int formatLimit() {
        return get(ConfigKeys.HOLD_FORMAT);
    }

    public RedisConfig redis() {
        return new RedisConfig(
                get(ConfigKeys.REDIS_ADDRESS),
                get(ConfigKeys.REDIS_MAX_TTL),
                get(ConfigKeys.REDIS_ALLOW_NO_EXPIRY));
    }

    /**
     * Returns the restore grace period for Redis keys: how long a restored cluster waits for
     * clients that may still hold keys of the lost cluster.
     */
    public Duration redisRestoreGrace() {
        return settings.containsKey(ConfigKeys.REDIS_MAX_TTL.name())
                ? get(ConfigKeys.REDIS_MAX_TTL)
                : DEFAULT_REDIS_RESTORE_GRACE;
    }

    /** Returns where Redis clients reach this node; empty if it has no Redis port. */
    public Optional<HostPort> advertisedRedisAddress() {
        return redis().address()
                .map(
                        bindAddress ->
                                get(ConfigKeys.REDIS_ADVERTISED_ADDRESS)
                                        .orElse(toReachableAddress(bindAddress)));
    }

    private HostPort toReachableAddress(HostPort bindAddress) {
        return bindAddress.isWildcard()
                ? new HostPort(server.self().client().host(), bindAddress.port())
                : bindAddress;
    }

    /**
     * Whether the node needs TLS and authentication. Unlike {@link ServerConfig#needsProtection},
     * this also considers the Redis port.
     */
    public boolean needsProtection() {
        return !server.insecure() && listensBeyondLoopback();
    }

    private boolean listensBeyondLoopback() {
        return server.listensBeyondLoopback()
                || redis().address().filter(address -> !address.isLoopback()).isPresent();
    }

    /**
     * Describes how the node is exposed without TLS, if it is. Unlike {@link
     * ServerConfig#exposure}, this also considers the Redis port.
     */
    public Optional<String> exposure() {
        return needsProtection() ? server.plaintextWarning() : Optional.empty();
    }

    /**
     * Returns {@link #server} for a caller that ignores the other settings.
     *
     * @throws ConfigException if any of the other settings differs from its default
     */
    ServerConfig toServerConfig() {
        for (ConfigKey<?> key : ConfigKeys.settings()) {
            if (!hasDefaultValue(key)) {
                throw new ConfigException(
                        key.name(),
                        "is set, but a ServerConfig cannot carry it: read the configuration as a"
                                + " NodeConfig, and start the node with that");
            }
        }
        return server;
    }

    private boolean hasDefaultValue(ConfigKey<?> key) {
        // A ServerConfig has no Redis port, so redis.max-ttl would limit no keys. But that
        // setting also determines the restore grace period, so compare the period instead.
        return key.name().equals(ConfigKeys.REDIS_MAX_TTL.name())
                ? redisRestoreGrace().equals(DEFAULT_REDIS_RESTORE_GRACE)
                : get(key).equals(key.defaultValue());
    }
}
