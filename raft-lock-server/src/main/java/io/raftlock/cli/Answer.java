package io.raftlock.cli;

import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.protocol.Response.Members;
import io.raftlock.protocol.Response.Membership;
import io.raftlock.protocol.Response.NodeInfo;
import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.server.metrics.ClusterHealth;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** What a node answered to a status request, if it did. */
sealed interface Answer {

    /** Returns where the node was asked. */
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
     * The node answered.
     *
     * @param members in its log; empty if the node is too old to tell, or did not tell in time
     * @param membership that it knows, with all addresses; empty as above
     * @param view of its cluster; empty as above
     * @param info its version and start time; empty as above
     * @param progress of its cluster; empty as above
     */
    record Up(
            Endpoint endpoint,
            NodeStatus status,
            Optional<Members> members,
            Optional<Membership> membership,
            Optional<ClusterView> view,
            Optional<NodeInfo> info,
            Optional<Response.Progress> progress)
            implements Answer {
        /** The role of a node that does not take part in the cluster yet. */
        private static final String NOT_STARTED = "UNINITIALIZED";

        /** Makes the answer of a node that does not describe its cluster. */
        Up(
                Endpoint endpoint,
                NodeStatus status,
                Optional<Members> members,
                Optional<Membership> membership) {
            this(
                    endpoint,
                    status,
                    members,
                    membership,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        /** Returns the id of the node's cluster, or an empty string if it is unknown. */
        String clusterId() {
            return view.map(ClusterView::clusterId).orElse("");
        }

        /** Returns the health of the cluster as the node sees it. */
        Optional<ClusterHealth> health() {
            return view.map(ClusterView::members)
                    .map(
                            all ->
                                    progress.isPresent()
                                            ? new ClusterHealth(all, progress.get())
                                            : new ClusterHealth(all));
        }

        /** Returns its latest applied index. With a large state, the status is seconds old. */
        long appliedIndex() {
            return progress.map(Response.Progress::appliedIndex).orElse(status.appliedIndex());
        }

        /** Returns when the node started, to the second. */
        Optional<Instant> started() {
            return info.map(node -> Instant.ofEpochMilli(node.startedEpochMillis()))
                    .map(time -> time.truncatedTo(ChronoUnit.SECONDS));
        }

        /** Whether the node leads, by its own word. */
        boolean leads() {
            return status.role().equals(StatusReport.LEADER);
        }

        boolean isNotStarted() {
            return status.role().equals(NOT_STARTED);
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

    /** The node did not answer, or not as a node does. */
    record Down(Endpoint endpoint, String why) implements Answer {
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
