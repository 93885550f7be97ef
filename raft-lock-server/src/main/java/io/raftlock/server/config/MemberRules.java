package io.raftlock.server.config;

import static io.raftlock.protocol.ProtocolLimits.MAX_MEMBERS;

import io.raftlock.io.HostPort;
import io.raftlock.server.config.NodeConfig.Member;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** What a cluster's name and members must be like. A violation is a {@link ConfigException}. */
public final class MemberRules {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /** Matches valid cluster names, which the Raft engine must accept as group names. */
    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");

    private MemberRules() {}

    /**
     * Creates a member from an operator's input.
     *
     * @throws IllegalArgumentException if an address is malformed
     * @throws ConfigException if the id is invalid, an address is a wildcard, or the two addresses
     *     are equal
     */
    public static Member parse(String id, String raft, String client) {
        requireId("id", id);
        Member member = new Member(id, HostPort.parse(raft), HostPort.parse(client));
        Set<HostPort> usedAddresses = new HashSet<>();
        requireUniqueConnectableAddress("raft", member.raft(), usedAddresses);
        requireUniqueConnectableAddress("client", member.client(), usedAddresses);
        return member;
    }

    /** Checks what all nodes of a cluster share. */
    public static void check(String cluster, List<Member> members) {
        if (!CLUSTER.matcher(cluster).matches()) {
            throw new ConfigException(
                    "cluster",
                    "found \"%s\", expected a letter and then letters, digits, - or _ (at most 64)"
                            .formatted(cluster));
        }
        if (members.isEmpty() || members.size() > MAX_MEMBERS) {
            throw new ConfigException(
                    "members",
                    "found %s members, expected 1 to %s, preferably 3 or 5"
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

    /** Returns a warning if this number of members is probably a mistake. */
    public static List<String> warnings(int count) {
        if (count == 1) {
            return List.of(
                    "a cluster of 1 member is down whenever its node is, and loses everything with"
                            + " its disk: use 3 or 5 members");
        }
        if (count % 2 == 0) {
            return List.of(
                    "a cluster of %s members survives no more failures than one of %s: use 3 or 5 members"
                            .formatted(count, count - 1));
        }
        return List.of();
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

    static void requireId(String key, String id) {
        if (!ID.matcher(id).matches()) {
            throw new ConfigException(
                    key,
                    "found \"%s\", expected 1 to 64 letters, digits, ., - or _ such as n1"
                            .formatted(id));
        }
    }
}
