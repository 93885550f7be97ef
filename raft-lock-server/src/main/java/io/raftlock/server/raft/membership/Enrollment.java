package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * A node's membership in its cluster, as saved in its data directory. Peers send each other the
 * same text that is on disk.
 *
 * @param disk the random id of the data directory; a member that loses its disk comes back with a
 *     different id
 * @param cluster the random cluster id, generated at bootstrap, or empty if unknown
 * @param version the version of the {@link io.raftlock.server.lock.Membership} that {@code members}
 *     came from, or 0 if they were never replicated
 * @param members all members, including those being added
 * @param origin whether the cluster was bootstrapped or restored
 */
record Enrollment(
        State state,
        String disk,
        String cluster,
        long version,
        List<MemberRecord> members,
        Origin origin) {
    private static final String FORMAT = "format=1";
    private static final String CHECKSUM = "crc32c=";

    enum State {
        /** Belongs to no cluster. */
        EMPTY("empty"),
        /**
         * Waiting to be added to an existing cluster. The disk id is saved, as the cluster may
         * already have recorded it.
         */
        WAITING("waiting"),
        /** Has been invited to a cluster that is being bootstrapped, and has never voted. */
        INVITED("invited"),
        /** May vote. */
        MEMBER("member"),
        /** Was a member, and never will be again with this disk. */
        REMOVED("removed"),
        /** Belongs to a cluster that a restored one has replaced, and never serves again. */
        SUPERSEDED("superseded");

        private final String text;

        State(String text) {
            this.text = text;
        }
    }

    Enrollment {
        members = List.copyOf(members);
    }

    /** Creates an enrollment in a cluster that was bootstrapped rather than restored. */
    Enrollment(State state, String disk, String cluster, long version, List<MemberRecord> members) {
        this(state, disk, cluster, version, members, Origin.BOOTSTRAP);
    }

    /** Creates an enrollment whose members were never replicated. */
    Enrollment(State state, String disk, String cluster, List<MemberRecord> members) {
        this(state, disk, cluster, 0, members);
    }

    static String randomId() {
        return UUID.randomUUID().toString();
    }

    boolean isMember() {
        return state == State.MEMBER;
    }

    /**
     * Whether this node has never found an existing cluster. Only such a node may help to bootstrap
     * a new cluster.
     */
    boolean hasSeenNoCluster() {
        return state == State.EMPTY || state == State.INVITED;
    }

    /**
     * Returns the member with the given id. If the member is being removed and added again, it has
     * two records, and the newer one is returned.
     */
    Optional<MemberRecord> member(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .reduce((older, newer) -> newer);
    }

    /** Whether some member has the given node id and disk id. */
    boolean hasMember(String id, String disk) {
        return members.stream()
                .anyMatch(member -> member.id().equals(id) && member.disk().equals(disk));
    }

    boolean knowsAllDisks() {
        return members.stream().noneMatch(member -> member.disk().isEmpty());
    }

    /** Whether this enrollment and {@code other} have the same members at the same addresses. */
    boolean hasSameAddresses(Enrollment other) {
        return addresses().equals(other.addresses());
    }

    /** Returns the members' ids and addresses, ordered by id. */
    List<String> addresses() {
        return members.stream().map(Enrollment::idAndAddress).sorted().toList();
    }

    static String idAndAddress(MemberRecord member) {
        return member.id() + " " + member.raftAddress();
    }

    /** Returns the members, with this disk for the member {@code id} unless it has one. */
    List<MemberRecord> membersWithDisk(String id, String diskId) {
        return members.stream()
                .map(
                        member ->
                                member.id().equals(id) && member.disk().isEmpty()
                                        ? member.withDisk(diskId)
                                        : member)
                .toList();
    }

    /** Returns a copy with the given state, cluster id and members. */
    Enrollment withState(State nextState, String nextClusterId, List<MemberRecord> nextMembers) {
        return new Enrollment(nextState, disk, nextClusterId, version, nextMembers, origin);
    }

    /** Returns a copy with the given membership version and members. */
    Enrollment withMembers(long newVersion, List<MemberRecord> newMembers) {
        return new Enrollment(state, disk, cluster, newVersion, newMembers, origin);
    }

    Enrollment withOrigin(Origin newOrigin) {
        return new Enrollment(state, disk, cluster, version, members, newOrigin);
    }

    // -- as text

    String text() {
        StringBuilder out = new StringBuilder(FORMAT).append('\n');
        out.append("state=").append(state.text).append('\n');
        out.append("disk=").append(disk).append('\n');
        out.append("cluster=").append(cluster).append('\n');
        out.append("version=").append(version).append('\n');
        if (!origin.equals(Origin.BOOTSTRAP)) {
            out.append("epoch=").append(origin.epoch()).append('\n');
            out.append("grace-millis=").append(origin.graceMillis()).append('\n');
            out.append("token-lead=").append(origin.tokenLead()).append('\n');
        }
        origin.predecessors().forEach(id -> out.append("predecessor=").append(id).append('\n'));
        members.forEach(member -> out.append("member=").append(formatMember(member)).append('\n'));
        return out + CHECKSUM + checksum(out.toString()) + "\n";
    }

    private static String formatMember(MemberRecord member) {
        return "%s %s %s %s"
                .formatted(
                        idAndAddress(member),
                        member.disk(),
                        member.incarnation(),
                        member.clientAddress());
    }

    /**
     * Parses what {@link #text} returns; ignores lines that a newer version has added.
     *
     * @throws IllegalArgumentException if the text is damaged; the message says how
     */
    static Enrollment parse(String text) {
        int end = text.lastIndexOf(CHECKSUM);
        if (!text.startsWith(FORMAT + "\n")) {
            throw new IllegalArgumentException("it does not begin with " + FORMAT);
        }
        if (end < 0) {
            throw new IllegalArgumentException("it ends before its checksum");
        }
        String content = text.substring(0, end);
        if (!text.substring(end + CHECKSUM.length()).strip().equals(checksum(content))) {
            throw new IllegalArgumentException("its checksum does not match");
        }
        Map<String, String> fields = new HashMap<>();
        List<MemberRecord> members = new ArrayList<>();
        List<String> predecessors = new ArrayList<>();
        for (String line : content.lines().toList()) {
            int separator = line.indexOf('=');
            String key = line.substring(0, Math.max(separator, 0));
            String value = line.substring(separator + 1);
            if (key.equals("member")) {
                members.add(parseMember(value.split(" ", -1)));
            } else if (key.equals("predecessor")) {
                predecessors.add(value);
            } else {
                fields.put(key, value);
            }
        }
        return new Enrollment(
                parseState(fields.getOrDefault("state", "")),
                fields.getOrDefault("disk", ""),
                fields.getOrDefault("cluster", ""),
                parseNumber(fields.getOrDefault("version", "0")),
                members,
                new Origin(
                        parseNumber(fields.getOrDefault("epoch", "0")),
                        parseNumber(fields.getOrDefault("grace-millis", "0")),
                        parseNumber(fields.getOrDefault("token-lead", "0")),
                        List.copyOf(predecessors)));
    }

    /** Parses a member; versions before the replicated membership wrote only three parts. */
    private static MemberRecord parseMember(String[] parts) {
        if (parts.length < 3) {
            throw new IllegalArgumentException("a member lacks its address or its disk");
        }
        return new MemberRecord(
                parts[0],
                parts[2],
                parts.length > 3 ? (int) parseNumber(parts[3]) : 0,
                parts[1],
                parts.length > 4 ? parts[4] : "");
    }

    private static long parseNumber(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException cause) {
            throw new IllegalArgumentException("\"" + text + "\" is not a number", cause);
        }
    }

    private static State parseState(String text) {
        for (State state : State.values()) {
            if (state.text.equals(text)) {
                return state;
            }
        }
        throw new IllegalArgumentException("its state \"" + text + "\" is unknown");
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
