package io.raftlock.cli;

import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.protocol.Response.Members;
import io.raftlock.protocol.Response.Membership;
import io.raftlock.protocol.Response.NodeInfo;
import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.metrics.ClusterHealth;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The result of querying one node for its status: {@link Up} if it reported one, otherwise {@link
 * Down}.
 */
sealed interface NodeAnswer {

    /** Returns the endpoint that was queried. */
    Endpoint endpoint();

    /** Returns the node's id, or empty if it is unknown. */
    String name();

    /** Returns the node's id, or its address if the id is unknown. */
    default String label() {
        return name().isEmpty() ? endpoint().address().toString() : name();
    }

    /** Returns the node's raft address, or empty if it is unknown. */
    String raftAddress();

    /**
     * A node that responded. An optional component is empty if the node does not report it, as an
     * in-memory node does not.
     *
     * @param members the raft addresses of the members, according to the node's log; also empty if
     *     the node did not report them in time
     * @param membership the node's copy of the replicated membership, with all addresses
     * @param view the node's view of the cluster
     * @param info the node's version and start time
     * @param progress the node's applied index, whether the cluster can grant locks, and which
     *     members are behind
     */
    record Up(
            Endpoint endpoint,
            NodeStatus status,
            Optional<Members> members,
            Optional<Membership> membership,
            Optional<ClusterView> view,
            Optional<NodeInfo> info,
            Optional<Response.Progress> progress)
            implements NodeAnswer {
        /** The role of a node that does not take part in the cluster yet. */
        private static final String WAITING_TO_JOIN_ROLE = "UNINITIALIZED";

        /** Whether the node no longer takes part, because its files were deleted. */
        boolean hasLostData() {
            return status.role().equals(Leadership.DATA_LOST);
        }

        /** Returns the id of the node's cluster, or an empty string if it is unknown. */
        String clusterId() {
            return view.map(ClusterView::clusterId).orElse("");
        }

        /** Returns the health of the cluster as the node sees it. */
        Optional<ClusterHealth> health() {
            return view.flatMap(
                    cluster -> progress.map(own -> new ClusterHealth(cluster.members(), own)));
        }

        /**
         * Returns the node's latest applied index. Prefers {@code progress}, because the index in
         * {@code status} can be seconds old if the state is large.
         */
        long appliedIndex() {
            return progress.map(Response.Progress::appliedIndex).orElse(status.appliedIndex());
        }

        /** Returns when the node started, to the second. */
        Optional<Instant> startTime() {
            return info.map(node -> Instant.ofEpochMilli(node.startedEpochMillis()))
                    .map(time -> time.truncatedTo(ChronoUnit.SECONDS));
        }

        /** Whether the node claims to be the leader. */
        boolean claimsLeadership() {
            return status.role().equals(StatusReport.LEADER);
        }

        /** Whether the node is running but does not take part in the cluster yet. */
        boolean isWaitingToJoin() {
            return status.role().equals(WAITING_TO_JOIN_ROLE);
        }

        @Override
        public String name() {
            return status.nodeId();
        }

        @Override
        public String raftAddress() {
            return members.map(Members::ownAddress).orElse(endpoint.raftAddress());
        }
    }

    /** A node that left a request unanswered, or did not respond with a status. */
    record Down(Endpoint endpoint, NoAnswerException.Kind kind, String why) implements NodeAnswer {
        Down(Endpoint endpoint, String why) {
            this(endpoint, NoAnswerException.Kind.UNREACHABLE, why);
        }

        static Down of(Endpoint endpoint, NoAnswerException failure) {
            return new Down(endpoint, failure.kind(), failure.reason());
        }

        @Override
        public String name() {
            return endpoint.name();
        }

        @Override
        public String raftAddress() {
            return endpoint.raftAddress();
        }
    }
}
