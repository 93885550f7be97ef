package io.raftlock.cli;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.Member;
import io.raftlock.server.config.PrintableText;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The membership in the cluster's replicated state, with each member's raft and client addresses.
 * While a member's disk or addresses are being changed, the member appears twice: the old entry,
 * then the new one.
 */
record ReplicatedMembers(long version, List<Member> entries) {
    ReplicatedMembers {
        entries = List.copyOf(entries);
    }

    /**
     * Returns the newest membership that any node reported, or empty if the cluster does not
     * replicate it yet. Ties go to the leader, because only the leader knows which members are
     * {@link MemberState#AWAITED}, that is, yet to be started with a new disk or new addresses.
     */
    static Optional<ReplicatedMembers> newest(Stream<NodeAnswer.Up> nodes) {
        return nodes.sorted(Comparator.comparing(NodeAnswer.Up::claimsLeadership).reversed())
                .flatMap(node -> node.membership().stream())
                .filter(membership -> membership.version() > 0)
                .reduce((best, next) -> next.version() > best.version() ? next : best)
                .map(newest -> new ReplicatedMembers(newest.version(), newest.members()));
    }

    /** Returns the distinct member ids. */
    List<String> ids() {
        return entries.stream().map(entry -> entry.addresses().id()).distinct().toList();
    }

    List<Member> entriesOf(String id) {
        return entries.stream().filter(entry -> entry.addresses().id().equals(id)).toList();
    }

    /** Returns the member's current state, or empty if no member has that id. */
    Optional<MemberState> stateOf(String id) {
        return entriesOf(id).stream().map(Member::state).findFirst();
    }

    /**
     * Returns the member's addresses, preferring the new ones during a change.
     *
     * @throws CommandException if there is no member with that id
     */
    MemberAddresses require(String id) {
        return entriesOf(id).stream()
                .map(Member::addresses)
                .reduce((older, newer) -> newer)
                .orElseThrow(
                        () ->
                                new CommandException(
                                        "there is no member %s: expected one of %s"
                                                .formatted(
                                                        PrintableText.quoted(id),
                                                        String.join(", ", ids()))));
    }

    /** Returns the entry of the node that was asked, if it is a member. */
    Optional<Member> entryOf(NodeAnswer node) {
        return entries.stream().filter(entry -> isSameNode(entry.addresses(), node)).findFirst();
    }

    /**
     * Whether the queried node is this member. A node that responded is matched by its id and raft
     * address, because it may have been reached at an address other than the advertised one. Any
     * other node is matched by the address that was queried.
     */
    private boolean isSameNode(MemberAddresses member, NodeAnswer node) {
        if (node instanceof NodeAnswer.Up up) {
            return member.id().equals(node.name())
                    && (node.raftAddress().isEmpty()
                            || member.raft().equals(node.raftAddress())
                            || isBehindLoadBalancer(up));
        }
        return clientAddress(member).equals(node.endpoint().address());
    }

    /**
     * Whether the node's id and raft address came from different members, as can happen when a load
     * balancer routes the two queries to different nodes.
     */
    private boolean isBehindLoadBalancer(NodeAnswer.Up node) {
        return !node.isWaitingToJoin()
                && entries.stream()
                        .map(Member::addresses)
                        .anyMatch(
                                other ->
                                        !other.id().equals(node.name())
                                                && other.raft().equals(node.raftAddress()));
    }

    /** Returns the endpoints of the members that have not been queried yet. */
    List<Endpoint> unqueriedEndpoints(List<NodeAnswer> answers) {
        return entries.stream()
                .filter(entry -> answers.stream().noneMatch(node -> wasQueried(entry, node)))
                .map(Member::addresses)
                .map(member -> new Endpoint(member.id(), clientAddress(member), member.raft()))
                .distinct()
                .toList();
    }

    private boolean wasQueried(Member entry, NodeAnswer node) {
        return isSameNode(entry.addresses(), node)
                || clientAddress(entry.addresses()).equals(node.endpoint().address());
    }

    private static HostPort clientAddress(MemberAddresses member) {
        return HostPort.parse(member.client());
    }
}
