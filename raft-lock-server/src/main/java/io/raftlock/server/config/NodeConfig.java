package io.raftlock.server.config;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.server.lock.Snapshot;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The valid configuration of a node, from {@link ConfigLoader}. {@link ConfigKeys} has its keys.
 */
public final class NodeConfig {
    private static final Duration DEFAULT_REDIS_RESTORE_GRACE = Duration.ofMinutes(10);

    /** The admin secret in the configuration files that are shipped for the trial cluster. */
    private static final String TRIAL_SECRET = "only-for-this-machine";

    /** A node of the cluster, with its addresses for other nodes and for clients. */
    public record Member(String id, HostPort raft, HostPort client) {
        public MemberAddresses addresses() {
            return new MemberAddresses(id, raft.toString(), client.toString());
        }
    }

    /**
     * TLS on all ports of a node. All files are in PEM.
     *
     * @param certificate this node's certificate, followed by any intermediate certificates
     * @param authority the certificates of the CAs that sign node and client certificates
     */
    public record Tls(Path certificate, Path key, Path authority, Mode mode) {
        /** Which connections are accepted. */
        public enum Mode {
            /** Only TLS connections. */
            REQUIRED,

            /** Connections with and without TLS, while a cluster migrates to TLS. */
            OPTIONAL
        }
    }

    /** The values that were set explicitly, by the names of their keys. */
    private final Map<String, Object> values;

    private final Path dataDir;
    private final List<Member> members;
    private final Optional<Tls> tls;

    /** Throws a {@link ConfigException} if the values do not fit together. */
    NodeConfig(Map<String, Object> values, Path dataDir, List<Member> members, Optional<Tls> tls) {
        this.values = Map.copyOf(values);
        this.dataDir = dataDir.toAbsolutePath().normalize();
        this.members = List.copyOf(members);
        this.tls = tls;
        MemberRules.requireId("node-id", nodeId());
        MemberRules.check(cluster(), members);
        checkAddresses();
        if (get(ConfigKeys.MIN_TTL).compareTo(get(ConfigKeys.MAX_TTL)) > 0) {
            throw new ConfigException(
                    "session.min-ttl",
                    "found %s, expected no more than session.max-ttl, which is %s"
                            .formatted(
                                    DurationText.format(get(ConfigKeys.MIN_TTL)),
                                    DurationText.format(get(ConfigKeys.MAX_TTL))));
        }
        if (adminSecret().filter(secret -> secret.matches(TRIAL_SECRET)).isPresent()
                && exposedKey().isPresent()) {
            throw new ConfigException(
                    ConfigKeys.ADMIN_SECRET.name(),
                    "found the public secret of the trial cluster on a node that other machines can reach: choose your own, or listen on 127.0.0.1 only");
        }
    }

    private void checkAddresses() {
        if (raftAddress().port() != self().raft().port()) {
            throw new ConfigException(
                    "raft-address",
                    "found port %s, expected %s, the port at which the other members reach this node"
                            .formatted(raftAddress().port(), self().raft().port()));
        }
        Set<HostPort> used = new HashSet<>();
        listenAddresses()
                .forEach(
                        (key, address) -> {
                            if (!used.add(address)) {
                                throw new ConfigException(
                                        key,
                                        "found %s, which this node already uses: give it its own port"
                                                .formatted(address));
                            }
                        });
    }

    /** Returns the value of a key. */
    @SuppressWarnings("unchecked") // Each value comes from the parser of its key.
    public <T> T get(ConfigKey<T> key) {
        Object value = values.get(key.name());
        return value == null ? key.defaultValue() : (T) value;
    }

    public String nodeId() {
        return get(ConfigKeys.NODE_ID);
    }

    public String cluster() {
        return get(ConfigKeys.CLUSTER);
    }

    /** Returns the data directory, as an absolute path. */
    public Path dataDir() {
        return dataDir;
    }

    public List<Member> members() {
        return members;
    }

    /** Returns this node's entry in the list of members. */
    public Member self() {
        return members.stream()
                .filter(member -> member.id().equals(nodeId()))
                .findFirst()
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "node-id",
                                        "found \"%s\", expected the id of one of the members, which are %s"
                                                .formatted(
                                                        nodeId(),
                                                        String.join(
                                                                ", ",
                                                                members.stream()
                                                                        .map(Member::id)
                                                                        .toList()))));
    }

    public Optional<Tls> tls() {
        return tls;
    }

    public Optional<AdminSecret> adminSecret() {
        return get(ConfigKeys.ADMIN_SECRET);
    }

    public HostPort raftAddress() {
        return get(ConfigKeys.RAFT_ADDRESS).orElse(self().raft());
    }

    public HostPort clientAddress() {
        return get(ConfigKeys.CLIENT_ADDRESS).orElse(self().client());
    }

    public Optional<HostPort> adminAddress() {
        return get(ConfigKeys.ADMIN_ADDRESS);
    }

    public Optional<HostPort> apiAddress() {
        return get(ConfigKeys.API_ADDRESS);
    }

    public Optional<HostPort> redisAddress() {
        return get(ConfigKeys.REDIS_ADDRESS);
    }

    /** Returns all addresses on which the node listens, by their keys. */
    public Map<String, HostPort> listenAddresses() {
        Map<String, HostPort> addresses = new LinkedHashMap<>();
        addresses.put("raft-address", raftAddress());
        addresses.put("client-address", clientAddress());
        adminAddress().ifPresent(address -> addresses.put("admin-address", address));
        apiAddress().ifPresent(address -> addresses.put("api-address", address));
        redisAddress().ifPresent(address -> addresses.put("redis-address", address));
        return addresses;
    }

    /** Returns where Redis clients reach this node; empty if it has no Redis port. */
    public Optional<HostPort> advertisedRedisAddress() {
        return redisAddress()
                .map(
                        bound ->
                                get(ConfigKeys.REDIS_ADVERTISED_ADDRESS)
                                        .orElse(
                                                bound.isWildcard()
                                                        ? new HostPort(
                                                                self().client().host(),
                                                                bound.port())
                                                        : bound));
    }

    /** Returns the free disk space below which the node gives up leadership; 0 if it never does. */
    public long lowDiskBytes() {
        return (long) get(ConfigKeys.LOW_DISK_MIB) << 20;
    }

    /**
     * Returns how many bytes of heap the replicated state may use, or {@code defaultBytes} if no
     * limit is set.
     */
    public long stateBytesOr(long defaultBytes) {
        int stateMib = get(ConfigKeys.STATE_MIB);
        return stateMib == 0 ? defaultBytes : (long) stateMib << 20;
    }

    /** Whether the node may help to begin a new cluster whenever it has no data. */
    public boolean mayBootstrap() {
        return get(ConfigKeys.BOOTSTRAP);
    }

    /**
     * Returns the highest log format that the cluster adopts automatically. Only an operator may
     * raise the format further.
     */
    public int formatLimit() {
        return Math.max(get(ConfigKeys.HOLD_FORMAT), Snapshot.OLDEST_WRITTEN_FORMAT);
    }

    /**
     * Returns the restore grace period for Redis keys: how long a restored cluster waits for
     * clients that may still hold keys of the lost cluster.
     */
    public Duration redisRestoreGrace() {
        return values.containsKey(ConfigKeys.REDIS_MAX_TTL.name())
                ? get(ConfigKeys.REDIS_MAX_TTL)
                : DEFAULT_REDIS_RESTORE_GRACE;
    }

    /**
     * Whether the node needs TLS and users: other machines can reach it, and it is not {@code
     * insecure}. Resolves its addresses.
     */
    public boolean needsProtection() {
        return !get(ConfigKeys.INSECURE) && exposedKey().isPresent();
    }

    /** Returns the key of the first address that other machines can reach. */
    public Optional<String> exposedKey() {
        return listenAddresses().entrySet().stream()
                .filter(entry -> !entry.getValue().isLoopback())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns a line for each setting that is allowed but probably a mistake. */
    public List<String> warnings() {
        return MemberRules.warnings(members.size());
    }
}
