package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.membership.Enrollment.State;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides how a node without a cluster becomes a member of one. A pure function of the node's
 * {@link Enrollment} (its saved membership state) and of its peers' answers.
 *
 * <p>The configured node whose id sorts first invites all others, and each saves the invitation
 * before it answers. When all have answered, the inviter becomes a member. Each of the others
 * becomes a member as soon as it hears from a node that is already a member. This ensures that:
 *
 * <ul>
 *   <li>a cluster is bootstrapped once, by all its members together;
 *   <li>a node that is not a member has never voted;
 *   <li>any member recognises a node that returns with an empty disk.
 * </ul>
 *
 * @param nodeId this node's id
 * @param newClusterId generates the id of a new cluster
 * @param mayBootstrap whether this node may help to bootstrap a cluster; it may always join one
 */
record Bootstrap(String nodeId, Supplier<String> newClusterId, boolean mayBootstrap) {
    private static final Comparator<Enrollment> BY_EPOCH_AND_VERSION =
            Comparator.comparingLong((Enrollment each) -> each.origin().epoch())
                    .thenComparingLong(Enrollment::version);

    /** A peer's answer: its introduction, or null and the reason why there is none. */
    record Answer(@Nullable Introduction introduction, String failure) {
        /**
         * Wraps an introduction, treating one from a differently named cluster as no answer.
         *
         * @param clusterName the name of this node's cluster
         */
        static Answer of(Introduction introduction, String clusterName) {
            String peerClusterName = introduction.group();
            return peerClusterName.equals(clusterName)
                    ? new Answer(introduction, "")
                    : none(
                            "a node of cluster %s answers there: correct \"members\" or \"cluster\""
                                    .formatted(peerClusterName));
        }

        static Answer none(String failure) {
            return new Answer(null, failure);
        }

        boolean isFromMemberOf(String clusterId) {
            return introduction != null
                    && introduction.enrollment().isMember()
                    && introduction.enrollment().cluster().equals(clusterId);
        }

        void ifIntroduced(Consumer<Introduction> action) {
            if (introduction != null) {
                action.accept(introduction);
            }
        }
    }

    /** What the node must do next. */
    sealed interface Step {
        /**
         * Ask the peers again a little later.
         *
         * @param description a description of what the node is waiting for, shown to the operator
         */
        record Wait(String description) implements Step {}

        /**
         * The cluster exists, and this node is not a member yet: ask again a little later.
         *
         * @param expectedAddress the Raft address at which the cluster expects this node, or empty
         *     if it is not expected
         */
        record AwaitAddition(String expectedAddress) implements Step {}

        /** No member answers, and this node must not bootstrap: ask again a little later. */
        record AwaitCluster() implements Step {}

        /** Save this enrollment, and start as a member of the cluster. */
        record Join(Enrollment member) implements Step {}

        /** Save this enrollment, and send it to all other nodes as an invitation. */
        record Invite(Enrollment draft) implements Step {}

        /**
         * Refuse to start: the cluster has a different disk id for this node, so the node has lost
         * its data.
         *
         * @param member the member that reported the mismatch
         */
        record Refuse(String member) implements Step {}
    }

    /**
     * Returns what to do next.
     *
     * @param answers the answers of all other configured members, by id
     */
    Step next(Enrollment ownEnrollment, Map<String, Answer> answers) {
        Step decision = joinOrRefuse(ownEnrollment, answers);
        if (decision != null) {
            return decision;
        }
        if (!mayBootstrap || !ownEnrollment.hasSeenNoCluster()) {
            return new Step.AwaitCluster();
        }
        List<MemberRecord> invitees = new ArrayList<>();
        for (MemberRecord member : ownEnrollment.members()) {
            Answer answer = answers.get(member.id());
            if (member.id().equals(nodeId)) {
                invitees.add(member.withDisk(ownEnrollment.disk()));
            } else if (answer == null || answer.introduction() == null) {
                return new Step.Wait(
                        "%s at %s (%s)"
                                .formatted(
                                        member.id(),
                                        member.raftAddress(),
                                        answer == null ? "not asked yet" : answer.failure()));
            } else {
                Step mismatchStep = waitIfMismatched(ownEnrollment, member, answer.introduction());
                if (mismatchStep != null) {
                    return mismatchStep;
                }
                invitees.add(member.withDisk(answer.introduction().enrollment().disk()));
            }
        }
        return isInviter(nodeId, ownEnrollment)
                ? inviteOrJoin(ownEnrollment, invitees, answers)
                : waitForInvitation(ownEnrollment);
    }

    /** Whether {@code id} sorts first among the members, which makes that node the inviter. */
    static boolean isInviter(String id, Enrollment ownEnrollment) {
        return ownEnrollment.members().stream().noneMatch(member -> member.id().compareTo(id) < 0);
    }

    /**
     * Returns the next step if a member has answered, or else null. One answer is enough, since any
     * member knows whether this node was invited with its current disk. If several members answer,
     * uses the answer with the highest {@link Origin#epoch}, and breaks ties by membership version.
     */
    private @Nullable Step joinOrRefuse(Enrollment ownEnrollment, Map<String, Answer> answers) {
        String reporterId = "";
        Enrollment newestEnrollment = null;
        for (Map.Entry<String, Answer> each : answers.entrySet()) {
            Introduction introduction = each.getValue().introduction();
            if (introduction != null && introduction.enrollment().isMember()) {
                Enrollment peerEnrollment = introduction.enrollment();
                if (newestEnrollment == null
                        || BY_EPOCH_AND_VERSION.compare(peerEnrollment, newestEnrollment) > 0) {
                    newestEnrollment = peerEnrollment;
                    reporterId = each.getKey();
                }
            }
        }
        return newestEnrollment == null
                ? null
                : joinOrRefuse(ownEnrollment, newestEnrollment, reporterId);
    }

    private Step joinOrRefuse(
            Enrollment ownEnrollment, Enrollment newestEnrollment, String reporterId) {
        if (!ownEnrollment.disk().isEmpty()
                && newestEnrollment.hasMember(nodeId, ownEnrollment.disk())) {
            return new Step.Join(
                    ownEnrollment
                            .withState(
                                    State.MEMBER,
                                    newestEnrollment.cluster(),
                                    newestEnrollment.members())
                            .withMembers(newestEnrollment.version(), newestEnrollment.members())
                            .withOrigin(newestEnrollment.origin()));
        }
        MemberRecord ownRecord = newestEnrollment.member(nodeId).orElse(null);
        boolean isExpected =
                ownRecord != null && ownRecord.disk().isEmpty() && newestEnrollment.version() > 0;
        if (ownRecord != null && isExpected) {
            return new Step.AwaitAddition(ownRecord.raftAddress());
        }
        return ownRecord == null ? new Step.AwaitAddition("") : new Step.Refuse(reporterId);
    }

    private static @Nullable Step waitIfMismatched(
            Enrollment ownEnrollment, MemberRecord member, Introduction introduction) {
        if (!introduction.nodeId().equals(member.id())) {
            return new Step.Wait(
                    "%s at %s, where node %s answers: correct \"members\""
                            .formatted(member.id(), member.raftAddress(), introduction.nodeId()));
        }
        if (!introduction.enrollment().hasSameAddresses(ownEnrollment)) {
            return new Step.Wait(
                    "%s to have the same \"members\": it has %s, this node %s"
                            .formatted(
                                    member.id(),
                                    introduction.enrollment().addresses(),
                                    ownEnrollment.addresses()));
        }
        return null;
    }

    private Step inviteOrJoin(
            Enrollment ownEnrollment, List<MemberRecord> invitees, Map<String, Answer> answers) {
        boolean isInviting =
                ownEnrollment.state() == State.INVITED && ownEnrollment.members().equals(invitees);
        if (!isInviting) {
            return new Step.Invite(
                    ownEnrollment.withState(State.INVITED, newClusterId.get(), invitees));
        }
        return declining(answers, ownEnrollment.cluster()).isEmpty()
                ? new Step.Join(
                        ownEnrollment.withState(State.MEMBER, ownEnrollment.cluster(), invitees))
                : new Step.Invite(ownEnrollment);
    }

    /** Returns the nodes that have not accepted the invitation to that cluster. */
    static List<String> declining(Map<String, Answer> answers, String clusterId) {
        return answers.entrySet().stream()
                .filter(answer -> !isInvited(answer.getValue().introduction(), clusterId))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isInvited(@Nullable Introduction introduction, String clusterId) {
        return introduction != null
                && introduction.enrollment().state() == State.INVITED
                && introduction.enrollment().cluster().equals(clusterId);
    }

    private static Step waitForInvitation(Enrollment ownEnrollment) {
        String inviterId =
                ownEnrollment.members().stream()
                        .map(MemberRecord::id)
                        .sorted()
                        .findFirst()
                        .orElseThrow();
        return new Step.Wait(inviterId + " to bootstrap the cluster");
    }
}
