package io.raftlock.server.config;

import io.raftlock.server.config.ConfigFile.HistoryEntry;
import io.raftlock.server.config.ConfigFile.LimitsEntry;
import io.raftlock.server.config.ConfigFile.MemberEntry;
import io.raftlock.server.config.ConfigFile.RedisEntry;
import io.raftlock.server.config.ConfigFile.SessionEntry;
import io.raftlock.server.config.ConfigFile.SnapshotEntry;
import io.raftlock.server.config.ConfigFile.TlsEntry;
import io.raftlock.server.config.ServerConfig.Limits;
import io.raftlock.server.config.ServerConfig.Member;
import io.raftlock.server.config.ServerConfig.SessionTtls;
import io.raftlock.server.config.ServerConfig.Snapshots;
import io.raftlock.server.config.ServerConfig.Tls;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Converts the text of a configuration to values, and adds the defaults. */
final class ConfigValues {
    private static final Function<String, String> TEXT = Function.identity();
    private static final String DATA_DIR = "data-dir";
    private static final String ADDRESS = "host:port";
    private static final Pattern INVISIBLE = Pattern.compile("^ | $|[\\p{C}\\p{Z}&&[^ ]]");

    private final BinaryOperator<String> expansion;

    /**
     * @param expansion of variables in the text of a key, which it gets after the key; throws
     *     IllegalArgumentException if that fails
     */
    ConfigValues(BinaryOperator<String> expansion) {
        this.expansion = expansion;
    }

    /**
     * Converts and checks all values.
     *
     * @param folder where a relative data directory starts
     * @throws ConfigException naming the first key with a wrong value
     */
    NodeConfig of(ConfigFile found, Path folder) {
        LimitsEntry limits = found.limits();
        TlsEntry tls = found.tls();
        RedisEntry redis =
                found.redis() == null ? new RedisEntry(null, null, null, null) : found.redis();
        return new NodeConfig(
                server(found, folder),
                optional(
                        NodeConfig.STATE_MIB,
                        limits == null ? null : limits.stateMib(),
                        ConfigValues::number,
                        0),
                optional(NodeConfig.BOOTSTRAP, found.bootstrap(), ConfigValues::truth, true),
                optional(
                        NodeConfig.EXTENDED_KEY_USAGE,
                        tls == null ? null : tls.requireExtendedKeyUsage(),
                        ConfigValues::truth,
                        true),
                redis(found, redis),
                redisOptions(redis),
                history(found.history() == null ? new HistoryEntry(null, null) : found.history()),
                optional(
                        NodeConfig.HOLD_FORMAT,
                        found.holdFormat(),
                        ConfigValues::number,
                        NodeConfig.NOT_HELD));
    }

    private HistoryConfig history(HistoryEntry entry) {
        return new HistoryConfig(
                optional(
                        HistoryConfig.RETENTION,
                        entry.retention(),
                        DurationText::parse,
                        HistoryConfig.DEFAULT.retention()),
                optional(
                        HistoryConfig.SIZE_MIB,
                        entry.sizeMib(),
                        ConfigValues::number,
                        HistoryConfig.DEFAULT.sizeMib()));
    }

    /** A limit that the operator has set is the grace period too. */
    private RedisOptions redisOptions(RedisEntry entry) {
        return new RedisOptions(
                optional(RedisOptions.DATABASES, entry.databases(), ConfigValues::number, 1),
                Optional.ofNullable(entry.advertisedAddress())
                        .map(
                                text ->
                                        convert(
                                                RedisOptions.ADVERTISED_ADDRESS,
                                                text,
                                                ConfigValues::shared)),
                optional(
                        RedisConfig.MAX_TTL,
                        entry.maxTtl(),
                        DurationText::parse,
                        RedisOptions.DEFAULT.grace()));
    }

    private RedisConfig redis(ConfigFile found, RedisEntry entry) {
        return new RedisConfig(
                address(RedisConfig.ADDRESS, found.redisAddress()),
                optional(
                        RedisConfig.MAX_TTL,
                        entry.maxTtl(),
                        DurationText::parse,
                        RedisConfig.DEFAULT.maxTtl()),
                optional(
                        RedisConfig.ALLOW_NO_EXPIRY,
                        entry.allowNoExpiry(),
                        ConfigValues::truth,
                        false));
    }

    private ServerConfig server(ConfigFile found, Path folder) {
        String nodeId = required("node-id", found.nodeId(), "the id of one of the members", TEXT);
        String cluster = optional("cluster", found.cluster(), TEXT, ServerConfig.DEFAULT_CLUSTER);
        Path dataDir =
                required(
                        DATA_DIR,
                        found.dataDir(),
                        "a directory used only by this node",
                        path -> directory(folder, path));
        List<Member> members = members(found.members());
        ServerConfig.checkMembership(nodeId, members);
        Member self = ServerConfig.memberOf(nodeId, members);
        // Only checked here: it is a setting of the process, not of the node.
        logLevel(found);
        return new ServerConfig(
                nodeId,
                cluster,
                dataDir,
                optional("raft-address", found.raftAddress(), HostPort::parse, self.raft()),
                optional("client-address", found.clientAddress(), HostPort::parse, self.client()),
                address("admin-address", found.adminAddress()),
                address("api-address", found.apiAddress()),
                apiHosts(found.apiHosts()),
                adminSecret(found),
                members,
                sessionTtls(found.session()),
                limits(found.limits()),
                snapshots(found.snapshot()),
                tls(found.tls(), folder),
                optional("insecure", found.insecure(), ConfigValues::truth, false));
    }

    private Optional<HostPort> address(String key, @Nullable String found) {
        return Optional.ofNullable(found).map(text -> convert(key, text, HostPort::parse));
    }

    private List<String> apiHosts(@Nullable List<@Nullable String> entries) {
        List<String> hosts = new ArrayList<>();
        if (entries != null) {
            for (String entry : entries) {
                hosts.add(
                        required(
                                "api-hosts[" + hosts.size() + "]",
                                entry,
                                "a host name",
                                HostPort::parseHost));
            }
        }
        return hosts;
    }

    Optional<LogLevel> logLevel(ConfigFile found) {
        return Optional.ofNullable(found.logLevel())
                .map(text -> convert("log-level", text, LogLevel::parse));
    }

    /**
     * Converts and checks only what is set for TLS.
     *
     * @param folder where relative paths start
     */
    Optional<Tls> tls(@Nullable TlsEntry entry, Path folder) {
        if (entry == null) {
            return Optional.empty();
        }
        Function<String, Path> file = path -> directory(folder, path);
        return Optional.of(
                new Tls(
                        required(
                                "tls.certificate",
                                entry.certificate(),
                                "a PEM file with the certificate of this node",
                                file),
                        required(
                                "tls.key",
                                entry.key(),
                                "a PEM file with the private key of the certificate",
                                file),
                        required(
                                "tls.authority",
                                entry.authority(),
                                "a PEM file with the certificate of the CA that signs node"
                                        + " certificates",
                                file),
                        optional("tls.mode", entry.mode(), ConfigValues::mode, Tls.Mode.REQUIRED)));
    }

    private static Tls.Mode mode(String text) {
        return switch (text) {
            case "required" -> Tls.Mode.REQUIRED;
            case "optional" -> Tls.Mode.OPTIONAL;
            default ->
                    throw new IllegalArgumentException(
                            "found \"%s\", expected required or optional".formatted(text));
        };
    }

    private static Boolean truth(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected true or false".formatted(text));
        }
        return Boolean.valueOf(text);
    }

    /** Returns the secret, which programs that act for an operator show to the nodes. */
    Optional<AdminSecret> adminSecret(ConfigFile found) {
        return Optional.ofNullable(found.adminSecret())
                .map(secret -> new AdminSecret(convert("admin-secret", secret, TEXT)));
    }

    /**
     * Blanks around the path of the data are not removed: a directory of that very name may have
     * the data.
     */
    private static Path directory(Path folder, String text) {
        if (INVISIBLE.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "found %s, expected a path without surrounding spaces or invisible characters"
                            .formatted(PrintableText.quoted(text)));
        }
        if (text.startsWith("~")) {
            // Only a shell expands it: the data would go into a directory named ~.
            throw new IllegalArgumentException(
                    "found \"%s\", expected a path without ~, such as /home/me/data"
                            .formatted(text));
        }
        return folder.resolve(text);
    }

    /** Converts and checks only the members. */
    List<Member> members(@Nullable List<@Nullable MemberEntry> entries) {
        if (entries == null || entries.isEmpty()) {
            throw new ConfigException(
                    "members", "missing, expected a list of all nodes with id, raft and client");
        }
        List<Member> members = new ArrayList<>();
        for (MemberEntry entry : entries) {
            String key = "members[" + members.size() + "]";
            if (entry == null) {
                throw new ConfigException(key, "found nothing, expected id, raft and client");
            }
            members.add(
                    new Member(
                            required(key + ".id", entry.id(), "a name such as n1", TEXT),
                            required(key + ".raft", entry.raft(), ADDRESS, ConfigValues::shared),
                            required(
                                    key + ".client",
                                    entry.client(),
                                    ADDRESS,
                                    ConfigValues::shared)));
        }
        return members;
    }

    private SessionTtls sessionTtls(@Nullable SessionEntry entry) {
        SessionTtls defaults = SessionTtls.DEFAULT;
        return entry == null
                ? defaults
                : new SessionTtls(
                        optional(
                                "session.min-ttl",
                                entry.minTtl(),
                                DurationText::parse,
                                defaults.min()),
                        optional(
                                "session.max-ttl",
                                entry.maxTtl(),
                                DurationText::parse,
                                defaults.max()));
    }

    private Limits limits(@Nullable LimitsEntry entry) {
        Limits defaults = Limits.DEFAULT;
        return entry == null
                ? defaults
                : new Limits(
                        optional(
                                "limits.connections",
                                entry.connections(),
                                ConfigValues::number,
                                defaults.connections()),
                        optional(
                                "limits.outstanding-commands",
                                entry.outstandingCommands(),
                                ConfigValues::number,
                                defaults.outstandingCommands()),
                        optional(
                                "limits.low-disk-mib",
                                entry.lowDiskMib(),
                                ConfigValues::number,
                                defaults.lowDiskMib()));
    }

    private Snapshots snapshots(@Nullable SnapshotEntry entry) {
        Snapshots defaults = Snapshots.DEFAULT;
        return entry == null
                ? defaults
                : new Snapshots(
                        optional(
                                "snapshot.interval",
                                entry.interval(),
                                DurationText::parse,
                                defaults.interval()),
                        optional(
                                "snapshot.margin",
                                entry.margin(),
                                ConfigValues::number,
                                defaults.margin()));
    }

    /** Parses an address that must mean the same on all nodes. */
    private static HostPort shared(String text) {
        HostPort address = HostPort.parse(text);
        if (address.host().contains("%")) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected an address without a machine-specific interface name"
                            .formatted(text));
        }
        return address;
    }

    private static Integer number(String text) {
        if (!text.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected a whole number".formatted(text));
        }
        return Integer.valueOf(text);
    }

    private <T> T required(
            String key, @Nullable String found, String expected, Function<String, T> convert) {
        if (found == null || found.isBlank()) {
            throw new ConfigException(key, "missing, expected " + expected);
        }
        return convert(key, found, convert);
    }

    private <T> T optional(
            String key, @Nullable String found, Function<String, T> convert, T defaultValue) {
        return found == null ? defaultValue : convert(key, found, convert);
    }

    private <T> T convert(String key, String found, Function<String, T> convert) {
        try {
            String expanded = expansion.apply(key, found);
            return convert.apply(key.equals(DATA_DIR) ? expanded : ValueText.strip(expanded));
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException(key, String.valueOf(wrong.getMessage()));
        }
    }
}
