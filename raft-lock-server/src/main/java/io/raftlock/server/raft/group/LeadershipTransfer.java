package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.Polling;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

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
     * Transfers leadership to the first live candidate that takes it. Returns true on success or if
     * this node was not the leader, and false if no member took over in time.
     */
    boolean transfer(Node node, List<PeerId> candidates, BooleanSupplier deadlinePassed) {
        if (!node.isLeader()) {
            return true;
        }
        return candidates.stream()
                .anyMatch(
                        candidate ->
                                !deadlinePassed.getAsBoolean()
                                        && aliveVoters(node).contains(candidate)
                                        && transferTo(candidate, node, deadlinePassed));
    }

    /**
     * As {@link #transfer}, for a node that is about to stop. The node keeps running until the
     * successor has committed an entry, since the majority may need this node. It then waits a
     * little longer: if both nodes share a machine, this node's shutdown would slow the successor,
     * which is still warming up.
     */
    boolean transferBeforeStop(Node node, List<PeerId> candidates, BooleanSupplier deadlinePassed) {
        if (!node.isLeader()) {
            return true;
        }
        long lastIndex = node.getLastLogIndex();
        boolean isTransferred = transfer(node, candidates, deadlinePassed);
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
        // If another transfer is under way, its result is as good.
        if (!status.isOk() && node.getNodeState() != State.STATE_TRANSFERRING) {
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
