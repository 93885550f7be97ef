package io.raftlock.cli;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.Member;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.HostPort;
import io.raftlock.server.config.PrintableText;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The members that the cluster itself names, with all their addresses. While a member gets another
 * disk or other addresses, it is in the list twice: first as it was, then as it will be.
 */
record NamedMembers(long version, List<Member> entries) {
    NamedMembers {
        entries = List.copyOf(entries);
    }

    /**
     * Returns the newest list that a node has; empty if the cluster does not keep one yet. Of
     * equally new ones it is the leader's, who alone knows which members it waits for.
     */
    static Optional<NamedMembers> newest(List<Answer> answers) {
        return answers.stream()
                .filter(Answer.Up.class::isInstance)
                .map(Answer.Up.class::cast)
                .sorted(Comparator.comparing(Answer.Up::leads).reversed())
                .flatMap(node -> node.membership().stream())
                .filter(membership -> membership.version() > 0)
                .reduce((best, next) -> next.version() > best.version() ? next : best)
                .map(newest -> new NamedMembers(newest.version(), newest.members()));
    }

    /** Returns the ids, each of them once. */
    List<String> ids() {
        return entries.stream().map(entry -> entry.addresses().id()).distinct().toList();
    }

    List<Member> entriesOf(String id) {
        return entries.stream().filter(entry -> entry.addresses().id().equals(id)).toList();
    }

    /** Returns how far the member takes part now; empty if there is none with that id. */
    Optional<MemberState> stateOf(String id) {
        return entriesOf(id).stream().map(Member::state).findFirst();
    }

    /**
     * Returns where the member is, or will be after the change.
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
                                        ExitCode.CANNOT_START,
                                        "there is no member %s: expected one of %s"
                                                .formatted(
                                                        PrintableText.quoted(id),
                                                        String.join(", ", ids()))));
    }

    /** Returns the entry of the node that was asked, if it is a member. */
    Optional<Member> entryOf(Answer node) {
        return entries.stream().filter(entry -> isSame(entry.addresses(), node)).findFirst();
    }

    /**
     * A node that answers tells its id and its raft address, and may have been asked at another
     * address than the cluster names. For any other, the address at which it was asked decides.
     */
    private boolean isSame(MemberAddresses member, Answer node) {
        if (node instanceof Answer.Up up) {
            return member.id().equals(node.name())
                    && (node.raftAddress().isEmpty()
                            || member.raft().equals(node.raftAddress())
                            || isBalanced(up));
        }
        return clientAddress(member).equals(node.endpoint().address());
    }

    /** Behind a load balancer, one member may tell its id and another its raft address. */
    private boolean isBalanced(Answer.Up node) {
        return !node.isNotStarted()
                && entries.stream()
                        .map(Member::addresses)
                        .anyMatch(
                                other ->
                                        !other.id().equals(node.name())
                                                && other.raft().equals(node.raftAddress()));
    }

    /** Returns where to ask the members that were not asked yet. */
    List<Endpoint> unasked(List<Answer> answers) {
        return entries.stream()
                .filter(entry -> answers.stream().noneMatch(node -> wasAsked(entry, node)))
                .map(Member::addresses)
                .map(member -> new Endpoint(member.id(), clientAddress(member), member.raft()))
                .distinct()
                .toList();
    }

    private boolean wasAsked(Member entry, Answer node) {
        return isSame(entry.addresses(), node)
                || clientAddress(entry.addresses()).equals(node.endpoint().address());
    }

    private static HostPort clientAddress(MemberAddresses member) {
        return HostPort.parse(member.client());
    }
}
