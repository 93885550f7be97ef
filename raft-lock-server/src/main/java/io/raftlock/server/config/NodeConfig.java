package io.raftlock.server.config;

import io.raftlock.server.format.Formats;

import java.util.Optional;

/**
 * The whole configuration of a node: a {@link ServerConfig}, and the settings that were added
 * later. New keys belong here, because a public record cannot gain components without breaking
 * applications.
 */
public final class NodeConfig {
    static final String STATE_MIB = "limits.state-mib";
    static final String BOOTSTRAP = "bootstrap";
    static final String HOLD_FORMAT = "hold-format";
    static final int NOT_HELD = Integer.MAX_VALUE;
    static final String EXTENDED_KEY_USAGE = "tls.require-extended-key-usage";

    /** A restore cannot write an older one. */
    private static final int OLDEST_HELD_FORMAT = 6;

    private static final int MAX_STATE_MIB = 1 << 20;

    private final ServerConfig server;
    private final int stateMib;
    private final boolean mayBootstrap;
    private final boolean requiresExtendedKeyUsage;
    private final RedisConfig redis;
    private final RedisOptions redisOptions;
    private final HistoryConfig history;
    private final int heldFormat;

    NodeConfig(
            ServerConfig server,
            int stateMib,
            boolean mayBootstrap,
            boolean requiresExtendedKeyUsage,
            RedisConfig redis,
            RedisOptions redisOptions,
            HistoryConfig history,
            int heldFormat) {
        if (heldFormat != NOT_HELD
                && (heldFormat < OLDEST_HELD_FORMAT || heldFormat > Formats.NEWEST)) {
            throw new ConfigException(
                    HOLD_FORMAT,
                    "found %d, expected the log format of the previous release, from %d to %d"
                            .formatted(heldFormat, OLDEST_HELD_FORMAT, Formats.NEWEST));
        }
        if (stateMib < 0 || stateMib > MAX_STATE_MIB) {
            throw new ConfigException(
                    STATE_MIB,
                    "found %d, expected a number from 0 to %d".formatted(stateMib, MAX_STATE_MIB));
        }
        redis.address().ifPresent(address -> server.requireOwnPort(RedisConfig.ADDRESS, address));
        this.server = server;
        this.redis = redis;
        this.redisOptions = redisOptions;
        this.history = history;
        this.heldFormat = heldFormat;
        this.stateMib = stateMib;
        this.mayBootstrap = mayBootstrap;
        this.requiresExtendedKeyUsage = requiresExtendedKeyUsage;
    }

    /** Returns the given configuration, with the defaults for all other settings. */
    public static NodeConfig of(ServerConfig server) {
        return new NodeConfig(
                server,
                0,
                true,
                true,
                RedisConfig.DEFAULT,
                RedisOptions.DEFAULT,
                HistoryConfig.DEFAULT,
                NOT_HELD);
    }

    /** Returns the node's identity, addresses, members and limits. */
    public ServerConfig server() {
        return server;
    }

    /** Returns the heap that the state may use, or the given number if no limit is set. */
    public long stateBytesOr(long otherwise) {
        return stateMib == 0 ? otherwise : (long) stateMib << 20;
    }

    /** Whether the node may take part in bootstrapping a new cluster when it has no data. */
    public boolean mayBootstrap() {
        return mayBootstrap;
    }

    /**
     * Whether a certificate needs the usage {@code serverAuth} to be accepted as a node
     * certificate.
     */
    public boolean requiresExtendedKeyUsage() {
        return requiresExtendedKeyUsage;
    }

    /** Returns the log format above which only an operator may raise the cluster. */
    public int formatLimit() {
        return Math.min(heldFormat, Formats.NEWEST);
    }

    public RedisConfig redis() {
        return redis;
    }

    public RedisOptions redisOptions() {
        return redisOptions;
    }

    /** Returns where Redis clients reach this node; empty if it has no Redis port. */
    public Optional<HostPort> advertisedRedisAddress() {
        return redis.address()
                .map(bound -> redisOptions.advertisedAddress().orElse(reachable(bound)));
    }

    private HostPort reachable(HostPort bound) {
        return bound.isWildcard()
                ? new HostPort(server.self().client().host(), bound.port())
                : bound;
    }

    public HistoryConfig history() {
        return history;
    }

    /** Like {@link ServerConfig#needsProtection}, with the Redis port. */
    public boolean needsProtection() {
        return server.needsProtection()
                || (!server.insecure()
                        && redis.address().filter(address -> !address.isLoopback()).isPresent());
    }

    /** Like {@link ServerConfig#exposure}, with the Redis port. */
    public Optional<String> exposure() {
        return needsProtection() ? server.unencrypted() : Optional.empty();
    }

    /**
     * Returns {@link #server} for a caller that will not look at the rest.
     *
     * @throws ConfigException if a setting would be ignored that way
     */
    ServerConfig serverAlone() {
        requireDefault(STATE_MIB, stateMib == 0);
        requireDefault(BOOTSTRAP, mayBootstrap);
        requireDefault(HOLD_FORMAT, heldFormat == NOT_HELD);
        requireDefault(EXTENDED_KEY_USAGE, requiresExtendedKeyUsage);
        requireDefault(RedisConfig.ADDRESS, redis.address().isEmpty());
        requireDefault(
                RedisConfig.MAX_TTL, redisOptions.grace().equals(RedisOptions.DEFAULT.grace()));
        requireDefault(RedisOptions.DATABASES, redisOptions.databases() == 1);
        requireDefault(RedisOptions.ADVERTISED_ADDRESS, redisOptions.advertisedAddress().isEmpty());
        requireDefault(RedisConfig.ALLOW_NO_EXPIRY, !redis.allowsNoExpiry());
        requireDefault(
                HistoryConfig.RETENTION,
                history.retention().equals(HistoryConfig.DEFAULT.retention()));
        requireDefault(
                HistoryConfig.SIZE_MIB, history.sizeMib() == HistoryConfig.DEFAULT.sizeMib());
        return server;
    }

    private static void requireDefault(String key, boolean isDefault) {
        if (!isDefault) {
            throw new ConfigException(
                    key,
                    "is set, but a ServerConfig cannot carry it: read the configuration as a"
                            + " NodeConfig, and start the node with that");
        }
    }
}
