package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.Polling;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Transfers leadership to another member, and waits until it has taken over. */
final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    /** The transfer timeout for a node that is not shutting down. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** How long this node waits to hear from the new leader after stepping down. */
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long to wait for the successor's first commit. Exceeds the heartbeat interval, because in
     * an idle group this node learns of the commit from a heartbeat.
     */
    private static final Duration COMMIT_TIMEOUT = Duration.ofMillis(500);

    private static final Duration WARM_UP_TIME = Duration.ofMillis(200);

    private final BooleanSupplier isLedByAnother;

    /**
     * Creates the transfer logic for a node.
     *
     * @param isLedByAnother returns whether this node knows another member as the leader
     */
    LeadershipTransfer(BooleanSupplier isLedByAnother) {
        this.isLedByAnother = isLedByAnother;
    }

    /**
     * Transfers leadership to any live voter. Returns true on success or if this node was not the
     * leader, and false if no member took over in time.
     */
    boolean transfer(Node node, BooleanSupplier deadlinePassed) {
        if (!node.isLeader()) {
            return true;
        }
        return candidates(node).stream()
                .anyMatch(
                        candidate ->
                                !deadlinePassed.getAsBoolean()
                                        && isAlive(node, candidate)
                                        && transferTo(candidate, node, deadlinePassed));
    }

    /**
     * Returns the transfer targets in the order in which they joined the cluster ({@link
     * PeerId#getIdx}). The newest member comes last because it may still be warming up. If all
     * joined together, the list starts with {@link PeerId#ANY_PEER}, for which the engine picks the
     * member with the longest log. That member may be down, so the live members follow as
     * fallbacks.
     */
    private static List<PeerId> candidates(Node node) {
        PeerId self = node.getNodeId().getPeerId();
        List<PeerId> others =
                aliveVoters(node).stream()
                        .filter(peer -> !peer.equals(self))
                        .sorted(Comparator.comparingInt(PeerId::getIdx))
                        .toList();
        if (others.stream().map(PeerId::getIdx).distinct().count() > 1) {
            return others;
        }
        return Stream.concat(Stream.of(PeerId.ANY_PEER), others.stream()).toList();
    }

    /**
     * As {@link #transfer}, for a node that is about to stop. The node keeps running until the
     * successor has committed an entry, since the majority may need this node. It then waits a
     * little longer: if both nodes share a machine, this node's shutdown would slow the successor,
     * which is still warming up.
     */
    boolean transferBeforeStop(Node node, BooleanSupplier deadlinePassed) {
        if (!node.isLeader()) {
            return true;
        }
        long lastIndex = node.getLastLogIndex();
        boolean isTransferred = transfer(node, deadlinePassed);
        if (isTransferred) {
            Polling.until(
                    () -> node.getLastCommittedIndex() > lastIndex,
                    earlierDeadline(COMMIT_TIMEOUT, deadlinePassed));
            // Sleep while the successor warms up.
            Polling.until(() -> false, earlierDeadline(WARM_UP_TIME, deadlinePassed));
        }
        return isTransferred;
    }

    private static BooleanSupplier earlierDeadline(
            Duration timeout, BooleanSupplier deadlinePassed) {
        BooleanSupplier timeoutElapsed = Polling.deadlineIn(timeout);
        return () -> timeoutElapsed.getAsBoolean() || deadlinePassed.getAsBoolean();
    }

    /**
     * Whether the candidate, or any member for {@code ANY_PEER}, has answered within an election
     * timeout.
     */
    private static boolean isAlive(Node node, PeerId candidate) {
        List<PeerId> alivePeers = aliveVoters(node);
        return candidate.equals(PeerId.ANY_PEER)
                ? alivePeers.size() > 1
                : alivePeers.contains(candidate);
    }

    /** Returns the voters that have responded recently, this node included. */
    static List<PeerId> aliveVoters(Node node) {
        try {
            return node.listAlivePeers();
        } catch (IllegalStateException notLeader) {
            return List.of();
        }
    }

    /**
     * Asks the engine to transfer leadership to the candidate, and waits for the result. Returns
     * true if any other member has become the leader, even if that member is not the candidate.
     */
    boolean transferTo(PeerId candidate, Node node, BooleanSupplier deadlinePassed) {
        Status status = node.transferLeadershipTo(candidate);
        if (!status.isOk()) {
            LOG.warn("Leadership cannot be transferred: {}", status.getErrorMsg());
            return isLedByAnother.getAsBoolean();
        }
        boolean hasFinished =
                Polling.until(
                        () -> node.getNodeState() != State.STATE_TRANSFERRING, deadlinePassed);
        // If the candidate does not answer, this node resumes leading. If no other member answers
        // either, this node becomes a follower without a leader.
        return hasFinished
                && !node.isLeader(false)
                && Polling.until(isLedByAnother, Polling.deadlineIn(SUCCESSOR_TIMEOUT));
    }
}
