package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Enrollment.State;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Contacts nodes that are being added or have been removed. Connects on demand, even after {@link
 * #close}. Owned by the {@link MembershipChanger} thread, which may block here for a response.
 */
final class Newcomers implements AutoCloseable {
    /**
     * A node that has just started, or has started before the members, is still looking for them.
     */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(3);

    private final GroupSettings settings;
    private final Member self;
    private final MemberRegistry registry;
    private @Nullable Inquiry inquiry;

    Newcomers(GroupSettings settings, MemberRegistry registry) throws NodeStartException {
        this.settings = settings;
        self = settings.self();
        this.registry = registry;
    }

    /**
     * The result of checking whether a node can be added.
     *
     * @param refusalReason why the node cannot be added, worded for the operator; empty if it can
     *     be added
     * @param disk the node's disk id, if it can be added
     */
    record Check(String refusalReason, String disk) {}

    /** Checks whether the node can be added to a cluster with this log format. */
    Check check(MemberAddresses member, int format) {
        Polling.until(() -> !isSearching(member), Polling.deadlineIn(SEARCH_TIMEOUT));
        Answer answer = ask(member.id(), member.raft());
        Introduction introduction = answer.introduction();
        if (introduction == null) {
            return refused(
                    "no new node answers at %s (%s): start %s there with an empty data directory and the same \"cluster\" and \"tls\" settings as the others, and try again"
                            .formatted(member.raft(), answer.failure(), member.id()));
        }
        if (!introduction.nodeId().equals(member.id())) {
            return refused(
                    "the node at %s is %s, not %s: correct the id or the address"
                            .formatted(member.raft(), introduction.nodeId(), member.id()));
        }
        Enrollment enrollment = introduction.enrollment();
        if (enrollment.state() == State.EMPTY) {
            return refused(
                    "%s has not found the cluster yet: check that its \"members\" includes a running member, and try again"
                            .formatted(member.id()));
        }
        if (enrollment.state() != State.WAITING) {
            return refused(
                    "%s at %s already has cluster data: start it with an empty data directory"
                            .formatted(member.id(), member.raft()));
        }
        Optional<MemberRecord> configured = enrollment.member(member.id());
        String raftAddress = configured.map(MemberRecord::raftAddress).orElse("");
        if (!raftAddress.equals(member.raft())) {
            return refused(
                    "%s has the raft address %s in its own \"members\", not %s: use the same in both"
                            .formatted(member.id(), raftAddress, member.raft()));
        }
        String clientAddress = configured.map(MemberRecord::clientAddress).orElse("");
        if (!clientAddress.isEmpty() && !clientAddress.equalsIgnoreCase(member.client())) {
            return refused(
                    "%s has the client address %s in its own \"members\", not %s: use the same in both"
                            .formatted(member.id(), clientAddress, member.client()));
        }
        return new Check(formatObstacle(member.id(), member.raft(), format), enrollment.disk());
    }

    private boolean isSearching(MemberAddresses member) {
        Introduction introduction = ask(member.id(), member.raft()).introduction();
        return introduction != null && introduction.enrollment().state() == State.EMPTY;
    }

    /**
     * Returns why the node must get no vote in a cluster with this log format, or an empty string.
     * A voter that stops at the first entry could take the majority with it.
     */
    String formatObstacle(String id, String address, int format) {
        return inquiry().newestFormat(Peers.endpoint(address), registry.own()) >= format
                ? ""
                : "%s does not report that it reads log format %s: upgrade it to the release of the other nodes"
                        .formatted(id, format);
    }

    private static Check refused(String reason) {
        return new Check(reason, "");
    }

    /** Exchanges {@link Introduction}s with one node. */
    Answer ask(String id, String address) {
        return ask(Map.of(id, Peers.endpoint(address))).getOrDefault(id, Answer.none("no answer"));
    }

    /** Asks several nodes at once; both maps are keyed by node id. */
    Map<String, Answer> ask(Map<String, Endpoint> nodes) {
        Map<String, Answer> answers = inquiry().ask(nodes, registry.own());
        answers.values().forEach(answer -> answer.ifIntroduced(registry::checkClusterRelation));
        return answers;
    }

    private Inquiry inquiry() {
        if (inquiry == null) {
            inquiry = new Inquiry(settings, self);
        }
        return inquiry;
    }

    @Override
    public void close() {
        if (inquiry != null) {
            inquiry.close();
            inquiry = null;
        }
    }
}
