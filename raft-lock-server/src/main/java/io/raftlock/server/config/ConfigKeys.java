package io.raftlock.server.config;

import static io.raftlock.protocol.ProtocolLimits.MAX_SESSION_TTL_MILLIS;
import static io.raftlock.protocol.ProtocolLimits.MIN_SESSION_TTL_MILLIS;
import static io.raftlock.server.config.ConfigKey.duration;
import static io.raftlock.server.config.ConfigKey.flag;
import static io.raftlock.server.config.ConfigKey.number;
import static io.raftlock.server.config.ConfigKey.optional;
import static io.raftlock.server.config.ConfigKey.required;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.function.Function.identity;

import io.raftlock.io.HostPort;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.server.format.Formats;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Declares every configuration key, for the file, the environment and embedded nodes alike. To add
 * one, declare it here and read it with {@link NodeConfig#get}. Internal, not public API.
 */
public final class ConfigKeys {
    private static final List<ConfigKey<?>> ALL = new ArrayList<>();
    private static final int MAX_MIB = 1 << 20;

    /**
     * The minimum value of {@code hold-format}, the setting that caps the log format during an
     * upgrade. Values below 8 count as 8; files written for earlier upgrades may still have them.
     */
    private static final int MIN_HOLD_FORMAT = 6;

    // Identity and membership
    static final ConfigKey<String> NODE_ID =
            declare(required("node-id", identity(), "the id of one of the members"));
    static final ConfigKey<String> CLUSTER =
            declare(ConfigKey.of("cluster", identity(), "raft-lock"));
    static final ConfigKey<Path> DATA_DIR =
            declare(path("data-dir", "a directory used only by this node"));
    static final ConfigKey<String> MEMBER_ID =
            declare(required("members[].id", identity(), "a name such as n1"));
    static final ConfigKey<HostPort> MEMBER_RAFT =
            declare(required("members[].raft", ValueParsers::portableAddress, "host:port"));
    static final ConfigKey<HostPort> MEMBER_CLIENT =
            declare(required("members[].client", ValueParsers::portableAddress, "host:port"));
    static final ConfigKey<Boolean> BOOTSTRAP = declare(flag("bootstrap", false));
    static final ConfigKey<Integer> HOLD_FORMAT =
            declare(
                    ConfigKey.of("hold-format", ValueParsers::number, Formats.NEWEST)
                            .where(
                                    format -> format >= MIN_HOLD_FORMAT && format <= Formats.NEWEST,
                                    "the log format of the previous release, from %s to %s"
                                            .formatted(MIN_HOLD_FORMAT, Formats.NEWEST)));

    // Elections. Above the maximum timeout, the gateways would give up during a failover.
    public static final ConfigKey<Duration> ELECTION_TIMEOUT =
            declare(duration("election-timeout", ofMillis(800), ofMillis(300), ofSeconds(3)));

    // Ports. The Raft and client addresses default to those in this node's member entry.
    static final ConfigKey<Optional<HostPort>> RAFT_ADDRESS = declare(address("raft-address"));
    static final ConfigKey<Optional<HostPort>> CLIENT_ADDRESS = declare(address("client-address"));
    static final ConfigKey<Optional<HostPort>> ADMIN_ADDRESS = declare(address("admin-address"));
    static final ConfigKey<Optional<HostPort>> API_ADDRESS = declare(address("api-address"));
    public static final ConfigKey<List<String>> API_HOSTS =
            declare(ConfigKey.list("api-hosts", HostPort::parseHost));

    // Redis
    static final ConfigKey<Optional<HostPort>> REDIS_ADDRESS = declare(address("redis-address"));
    public static final ConfigKey<Duration> REDIS_MAX_TTL =
            declare(duration("redis.max-ttl", ofDays(1), ofSeconds(1), ofDays(1)));
    public static final ConfigKey<Boolean> REDIS_ALLOW_NO_EXPIRY =
            declare(flag("redis.allow-no-expiry", false));
    public static final ConfigKey<Integer> REDIS_DATABASES =
            declare(number("redis.databases", 1, 1, 16));
    static final ConfigKey<Optional<HostPort>> REDIS_ADVERTISED_ADDRESS =
            declare(optional("redis.advertised-address", ValueParsers::portableAddress));

    // Limits
    public static final ConfigKey<Duration> MIN_TTL = declare(ttl("session.min-ttl", ofSeconds(1)));
    public static final ConfigKey<Duration> MAX_TTL = declare(ttl("session.max-ttl", ofHours(1)));
    public static final ConfigKey<Integer> CONNECTIONS =
            declare(number("limits.connections", 10_000, 1, 100_000));
    public static final ConfigKey<Integer> OUTSTANDING_COMMANDS =
            declare(number("limits.outstanding-commands", 16_384, 1, 65_536));
    static final ConfigKey<Integer> LOW_DISK_MIB =
            declare(number("limits.low-disk-mib", 256, 0, MAX_MIB));
    static final ConfigKey<Integer> STATE_MIB = declare(number("limits.state-mib", 0, 0, MAX_MIB));

    // Storage
    public static final ConfigKey<Duration> SNAPSHOT_INTERVAL =
            declare(
                    duration("snapshot.interval", ofMinutes(5), ofSeconds(1), ofDays(1))
                            .where(interval -> interval.toMillis() % 1_000 == 0, "whole seconds"));
    public static final ConfigKey<Integer> SNAPSHOT_MARGIN =
            declare(number("snapshot.margin", 1_000, 0, 100_000_000));
    public static final ConfigKey<Duration> HISTORY_RETENTION =
            declare(duration("history.retention", ofDays(7), ofMinutes(1), ofDays(365)));
    public static final ConfigKey<Integer> HISTORY_SIZE_MIB =
            declare(
                    ConfigKey.of("history.size-mib", ValueParsers::number, 256)
                            .where(
                                    mib -> mib == 0 || (mib >= 16 && mib <= 4_096),
                                    "a number from 16 to 4096, or 0 to switch the history off"));

    // Metrics
    public static final ConfigKey<List<String>> IGNORED_PREFIXES =
            declare(ConfigKey.list("metrics.ignored-prefixes", ValueParsers::namePrefix));

    // Security. The PEM files are required only if there is a tls section.
    static final ConfigKey<Optional<AdminSecret>> ADMIN_SECRET =
            declare(optional("admin-secret", AdminSecret::new));
    static final ConfigKey<Path> TLS_CERTIFICATE =
            declare(path("tls.certificate", "a PEM file with the certificate of this node"));
    static final ConfigKey<Path> TLS_KEY =
            declare(path("tls.key", "a PEM file with the private key of the certificate"));
    static final ConfigKey<Path> TLS_AUTHORITY =
            declare(
                    path(
                            "tls.authority",
                            "a PEM file with the certificate of the CA that signs node"
                                    + " certificates"));
    static final ConfigKey<Tls.Mode> TLS_MODE =
            declare(ConfigKey.of("tls.mode", ValueParsers::tlsMode, Tls.Mode.REQUIRED));
    public static final ConfigKey<Boolean> EXTENDED_KEY_USAGE =
            declare(flag("tls.require-extended-key-usage", true));
    static final ConfigKey<Boolean> INSECURE = declare(flag("insecure", false));

    // The process
    static final ConfigKey<Optional<LogLevel>> LOG_LEVEL =
            declare(optional("log-level", LogLevel::parse));

    private ConfigKeys() {}

    static List<ConfigKey<?>> all() {
        return List.copyOf(ALL);
    }

    static List<String> names() {
        return ALL.stream().map(ConfigKey::name).toList();
    }

    private static <T> ConfigKey<T> declare(ConfigKey<T> key) {
        ALL.add(key);
        return key;
    }

    private static ConfigKey<Optional<HostPort>> address(String name) {
        return optional(name, HostPort::parse);
    }

    private static ConfigKey<Path> path(String name, String valueDescription) {
        return required(name, ValueParsers::path, valueDescription);
    }

    private static ConfigKey<Duration> ttl(String name, Duration defaultValue) {
        return duration(
                name,
                defaultValue,
                ofMillis(MIN_SESSION_TTL_MILLIS),
                ofMillis(MAX_SESSION_TTL_MILLIS));
    }
}
