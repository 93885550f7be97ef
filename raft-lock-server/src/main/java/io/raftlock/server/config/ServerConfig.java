package io.raftlock.server.config;

import static io.raftlock.protocol.ProtocolLimits.MAX_MEMBERS;

import io.raftlock.protocol.MemberAddresses;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The configuration of a node. Instances are valid: all constructors here throw a {@link
 * ConfigException} that names the key of an invalid value.
 *
 * @param cluster name of the cluster, the same on all nodes
 * @param dataDir the data directory, as an absolute path
 * @param raftAddress where this node listens for the other members
 * @param clientAddress where this node listens for clients
 * @param adminAddress where this node serves health and metrics over HTTP, if at all
 * @param apiAddress where this node serves the HTTP API and the console, if at all
 * @param apiHosts additional host names under which the API may be called without TLS, in lower
 *     case
 * @param adminSecret the secret with which operators can change the cluster or read a backup; users
 *     with the right to administer do not need it
 * @param session the range of session TTLs that clients may request
 * @param snapshot the settings that determine when snapshots are taken
 * @param tls the TLS settings for all ports, if any
 * @param insecure whether this node is deliberately reachable by other machines without TLS
 */
public record ServerConfig(
        String nodeId,
        String cluster,
        Path dataDir,
        HostPort raftAddress,
        HostPort clientAddress,
        Optional<HostPort> adminAddress,
        Optional<HostPort> apiAddress,
        List<String> apiHosts,
        Optional<AdminSecret> adminSecret,
        List<Member> members,
        SessionTtls session,
        Limits limits,
        Snapshots snapshot,
        Optional<Tls> tls,
        boolean insecure) {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /** Matches valid cluster names, which the Raft engine must accept as group names. */
    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");

    public ServerConfig {
        members = List.copyOf(members);
        apiHosts = List.copyOf(apiHosts);
        requireClusterName(cluster);
        checkMembership(nodeId, members);
        int raftPort = memberOf(nodeId, members).raft().port();
        if (raftAddress.port() != raftPort) {
            throw new ConfigException(
                    "raft-address",
                    "found port %d, expected %d, the port at which the other members reach this node"
                            .formatted(raftAddress.port(), raftPort));
        }
        if (raftAddress.equals(clientAddress)) {
            throw new ConfigException(
                    "client-address",
                    "found %s, which is also the raft address: give each its own port"
                            .formatted(clientAddress));
        }
        Set<HostPort> usedAddresses = new HashSet<>(List.of(raftAddress, clientAddress));
        adminAddress.ifPresent(
                address -> requireUnusedAddress("admin-address", address, usedAddresses));
        apiAddress.ifPresent(
                address -> requireUnusedAddress("api-address", address, usedAddresses));
        dataDir = dataDir.toAbsolutePath().normalize();
    }

    /** Creates the configuration of a node without the HTTP API. */
    public ServerConfig(
            String nodeId,
            String cluster,
            Path dataDir,
            HostPort raftAddress,
            HostPort clientAddress,
            Optional<HostPort> adminAddress,
            Optional<AdminSecret> adminSecret,
            List<Member> members,
            SessionTtls session,
            Limits limits,
            Snapshots snapshot,
            Optional<Tls> tls,
            boolean insecure) {
        this(
                nodeId,
                cluster,
                dataDir,
                raftAddress,
                clientAddress,
                adminAddress,
                Optional.empty(),
                List.of(),
                adminSecret,
                members,
                session,
                limits,
                snapshot,
                tls,
                insecure);
    }

    /** A node of the cluster, with its addresses for other nodes and for clients. */
    public record Member(String id, HostPort raft, HostPort client) {
        /**
         * Creates a member from an operator's input.
         *
         * @throws IllegalArgumentException if an address is malformed
         * @throws ConfigException if the id is invalid, an address is a wildcard, or the two
         *     addresses are equal
         */
        public static Member parse(String id, String raft, String client) {
            requireId("id", id);
            Member member = new Member(id, HostPort.parse(raft), HostPort.parse(client));
            Set<HostPort> usedAddresses = new HashSet<>();
            requireUniqueConnectableAddress("raft", member.raft(), usedAddresses);
            requireUniqueConnectableAddress("client", member.client(), usedAddresses);
            return member;
        }

        public MemberAddresses addresses() {
            return new MemberAddresses(id, raft.toString(), client.toString());
        }
    }

    /** The bounds of session TTLs that clients may ask for. */
    public record SessionTtls(Duration min, Duration max) {
        public SessionTtls {
            ConfigKeys.MIN_TTL.check(min);
            ConfigKeys.MAX_TTL.check(max);
            if (min.compareTo(max) > 0) {
                throw new ConfigException(
                        "session.min-ttl",
                        "found %s, expected no more than session.max-ttl, which is %s"
                                .formatted(DurationText.format(min), DurationText.format(max)));
            }
        }
    }

    /**
     * Bounds on the load of a node.
     *
     * @param connections the maximum number of client connections; at the limit, a new connection
     *     evicts an unauthenticated connection, or is refused
     * @param outstandingCommands the maximum number of commands in flight; beyond that clients are
     *     told to retry later
     * @param lowDiskMib free disk space below which the node gives up leadership; 0 disables this
     *     check
     */
    public record Limits(int connections, int outstandingCommands, int lowDiskMib) {
        public Limits {
            ConfigKeys.CONNECTIONS.check(connections);
            ConfigKeys.OUTSTANDING_COMMANDS.check(outstandingCommands);
            ConfigKeys.LOW_DISK_MIB.check(lowDiskMib);
        }

        public long lowDiskBytes() {
            return (long) lowDiskMib << 20;
        }
    }

    /**
     * When a node takes snapshots, which shorten its log.
     *
     * @param interval how often a snapshot is considered, in whole seconds
     * @param margin how many entries must have been applied since the last snapshot before another
     *     is taken
     */
    public record Snapshots(Duration interval, int margin) {
        public Snapshots {
            ConfigKeys.SNAPSHOT_INTERVAL.check(interval);
            ConfigKeys.SNAPSHOT_MARGIN.check(margin);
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

    /** Returns this node's entry in the list of members. */
    public Member self() {
        return memberOf(nodeId, members);
    }

    /**
     * Whether this node needs TLS and authentication: other machines can reach it, and {@link
     * #insecure} is not set.
     */
    public boolean needsProtection() {
        return !insecure && listensBeyondLoopback();
    }

    boolean listensBeyondLoopback() {
        return Stream.of(
                        Optional.of(raftAddress),
                        Optional.of(clientAddress),
                        adminAddress,
                        apiAddress)
                .flatMap(Optional::stream)
                .anyMatch(address -> !address.isLoopback());
    }

    /**
     * Describes how the node is exposed without TLS, as a phrase that follows the words "this
     * node". Empty if only the local machine can reach the node, or if the exposure is deliberate.
     */
    public Optional<String> exposure() {
        return needsProtection() ? plaintextWarning() : Optional.empty();
    }

    Optional<String> plaintextWarning() {
        return tls.isEmpty()
                ? Optional.of("accepts connections from other machines without TLS")
                : tls.filter(each -> each.mode() == Tls.Mode.OPTIONAL)
                        .map(
                                each ->
                                        "also accepts connections without TLS, because tls.mode is"
                                                + " optional");
    }

    /** Returns a line for each setting that is allowed but probably a mistake. */
    public List<String> warnings() {
        return warningsAbout(members.size());
    }

    /**
     * Checks what all nodes of a new cluster share. Internal, not public API.
     *
     * @return its {@linkplain #warnings warnings}
     * @throws ConfigException if the name or the members are invalid
     */
    public static List<String> checkNewCluster(String cluster, List<Member> members) {
        requireClusterName(cluster);
        checkMembers(members);
        return warningsAbout(members.size());
    }

    private static void requireClusterName(String cluster) {
        if (!CLUSTER.matcher(cluster).matches()) {
            throw new ConfigException(
                    "cluster",
                    "found \"%s\", expected a letter and then letters, digits, - or _ (at most 64)"
                            .formatted(cluster));
        }
    }

    private static List<String> warningsAbout(int count) {
        if (count == 1) {
            return List.of(
                    "a cluster of 1 member is down whenever its node is, and loses everything with"
                            + " its disk: use 3 or 5 members");
        }
        if (count % 2 == 0) {
            return List.of(
                    "a cluster of %d members survives no more failures than one of %d: use 3 or 5 members"
                            .formatted(count, count - 1));
        }
        return List.of();
    }

    private static void checkMembers(List<Member> members) {
        if (members.isEmpty() || members.size() > MAX_MEMBERS) {
            throw new ConfigException(
                    "members",
                    "found %d members, expected 1 to %d, preferably 3 or 5"
                            .formatted(members.size(), MAX_MEMBERS));
        }
        Set<String> ids = new HashSet<>();
        Set<HostPort> addresses = new HashSet<>();
        for (int index = 0; index < members.size(); index++) {
            Member member = members.get(index);
            String key = "members[" + index + "]";
            requireId(key + ".id", member.id());
            if (!ids.add(member.id())) {
                throw new ConfigException(
                        key + ".id",
                        "found \"%s\" a second time, expected each member to have a unique id"
                                .formatted(member.id()));
            }
            requireUniqueConnectableAddress(key + ".raft", member.raft(), addresses);
            requireUniqueConnectableAddress(key + ".client", member.client(), addresses);
        }
    }

    /** Checks that an additional listen address differs from those in this configuration. */
    void requireUnusedAddress(String key, HostPort address) {
        Set<HostPort> usedAddresses = new HashSet<>(List.of(raftAddress, clientAddress));
        adminAddress.ifPresent(usedAddresses::add);
        apiAddress.ifPresent(usedAddresses::add);
        requireUnusedAddress(key, address, usedAddresses);
    }

    private static void requireUnusedAddress(
            String key, HostPort address, Set<HostPort> usedAddresses) {
        if (!usedAddresses.add(address)) {
            throw new ConfigException(
                    key,
                    "found %s, which this node already uses: give it its own port"
                            .formatted(address));
        }
    }

    private static void requireUniqueConnectableAddress(
            String key, HostPort address, Set<HostPort> usedAddresses) {
        if (address.isWildcard()) {
            throw new ConfigException(
                    key,
                    ("found %s, expected an address that others can connect to:"
                                    + " to listen on all interfaces set %s instead")
                            .formatted(
                                    address,
                                    key.endsWith("raft") ? "raft-address" : "client-address"));
        }
        if (!usedAddresses.add(address)) {
            throw new ConfigException(
                    key,
                    "found %s a second time, expected each address to be used once"
                            .formatted(address));
        }
    }

    /** Checks the members, and that this node is one of them. */
    static void checkMembership(String nodeId, List<Member> members) {
        requireId("node-id", nodeId);
        checkMembers(members);
        List<String> ids = new ArrayList<>();
        members.forEach(member -> ids.add(member.id()));
        if (!ids.contains(nodeId)) {
            throw new ConfigException(
                    "node-id",
                    "found \"%s\", expected the id of one of the members, which are %s"
                            .formatted(nodeId, String.join(", ", ids)));
        }
    }

    static Member memberOf(String nodeId, List<Member> members) {
        return members.stream()
                .filter(member -> member.id().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no member " + nodeId));
    }

    private static void requireId(String key, String id) {
        if (!ID.matcher(id).matches()) {
            throw new ConfigException(
                    key,
                    "found \"%s\", expected 1 to 64 letters, digits, ., - or _ such as n1"
                            .formatted(id));
        }
    }
}
