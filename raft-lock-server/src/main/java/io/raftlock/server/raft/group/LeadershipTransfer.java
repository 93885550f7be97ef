package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.engine.NodeInternals;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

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

    private final Supplier<Optional<String>> otherLeader;

    /**
     * Creates the transfer logic for a node.
     *
     * @param otherLeader returns the id of the leader, if this node knows one other than itself
     */
    LeadershipTransfer(Supplier<Optional<String>> otherLeader) {
        this.otherLeader = otherLeader;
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
                                        && NodeInternals.aliveVoters(node).contains(candidate)
                                        && attempt(candidate, node, deadlinePassed).isPresent());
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

    /** Transfers leadership to one member, and returns whether that member took over in time. */
    boolean transferTo(String memberId, PeerId member, Node node, BooleanSupplier deadlinePassed) {
        return attempt(member, node, deadlinePassed).filter(memberId::equals).isPresent();
    }

    /**
     * Asks the engine to transfer leadership to the candidate, and waits for the result. Returns
     * the id of the member that has taken over, which need not be the candidate.
     */
    private Optional<String> attempt(PeerId candidate, Node node, BooleanSupplier deadlinePassed) {
        Status status = node.transferLeadershipTo(candidate);
        // If another transfer is under way, its result is as good.
        if (!status.isOk() && node.getNodeState() != State.STATE_TRANSFERRING) {
            LOG.warn("Leadership cannot be transferred: {}", status.getErrorMsg());
            return otherLeader.get();
        }
        boolean hasFinished =
                Polling.until(
                        () -> node.getNodeState() != State.STATE_TRANSFERRING, deadlinePassed);
        // If the candidate does not answer, this node resumes leading. If no other member answers
        // either, this node becomes a follower without a leader.
        return hasFinished && !node.isLeader(false) ? awaitSuccessor() : Optional.empty();
    }

    /**
     * Returns the first leader that this node hears of. Asking again could find none: a late
     * response to one of its own requests makes the engine step down once more, and forget the
     * leader until the next heartbeat.
     */
    private Optional<String> awaitSuccessor() {
        AtomicReference<String> successor = new AtomicReference<>("");
        boolean isKnown =
                Polling.until(
                        () -> {
                            Optional<String> leader = otherLeader.get();
                            leader.ifPresent(successor::set);
                            return leader.isPresent();
                        },
                        Polling.deadlineIn(SUCCESSOR_TIMEOUT));
        return isKnown ? Optional.ofNullable(successor.get()) : Optional.empty();
    }
}
