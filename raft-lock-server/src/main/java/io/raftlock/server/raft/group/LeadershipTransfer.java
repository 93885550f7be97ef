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

/** Transfers leadership to another member, and waits until that one leads. */
final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    /** For the transfers of a node that goes on running. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(1);

    /** Longer than the interval of heartbeats, which carry the commit index of an idle group. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofMillis(500);

    private static final Duration WARM_UP_TIME = Duration.ofMillis(200);

    private final BooleanSupplier isLedByAnother;

    /**
     * @param isLedByAnother returns whether this node knows another member as the leader
     */
    LeadershipTransfer(BooleanSupplier isLedByAnother) {
        this.isLedByAnother = isLedByAnother;
    }

    /** Returns true once the node does not lead, or false if no member took leadership in time. */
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
     * Returns the members to ask, the best first: a process that was added lately is still warming
     * up. Of members that are equally old, the engine chooses the one with the longest log, which
     * may be down; so the others come after it.
     */
    private static List<PeerId> candidates(Node node) {
        PeerId self = node.getNodeId().getPeerId();
        List<PeerId> others =
                alive(node).stream()
                        .filter(peer -> !peer.equals(self))
                        .sorted(Comparator.comparingInt(PeerId::getIdx))
                        .toList();
        if (others.stream().map(PeerId::getIdx).distinct().count() > 1) {
            return others;
        }
        return Stream.concat(Stream.of(PeerId.ANY_PEER), others.stream()).toList();
    }

    /**
     * As {@link #transfer}, for a node that is about to stop. It stays until the successor has
     * committed an entry, and a little longer: the majority may need this node. And if both share a
     * machine, its shutdown would slow the successor, which is still warming up.
     */
    boolean transferBeforeStop(Node node, BooleanSupplier deadlinePassed) {
        if (!node.isLeader()) {
            return true;
        }
        long own = node.getLastLogIndex();
        boolean isTaken = transfer(node, deadlinePassed);
        if (isTaken) {
            Polling.until(
                    () -> node.getLastCommittedIndex() > own,
                    within(COMMIT_TIMEOUT, deadlinePassed));
            Polling.until(() -> false, within(WARM_UP_TIME, deadlinePassed));
        }
        return isTaken;
    }

    private static BooleanSupplier within(Duration time, BooleanSupplier deadlinePassed) {
        BooleanSupplier timePassed = Polling.deadlineIn(time);
        return () -> timePassed.getAsBoolean() || deadlinePassed.getAsBoolean();
    }

    /**
     * Whether the candidate, or any member for {@code ANY_PEER}, has answered within an election
     * timeout.
     */
    private static boolean isAlive(Node node, PeerId candidate) {
        List<PeerId> alive = alive(node);
        return candidate.equals(PeerId.ANY_PEER) ? alive.size() > 1 : alive.contains(candidate);
    }

    /** Returns the voters that have answered lately, this node included. */
    static List<PeerId> alive(Node node) {
        try {
            return node.listAlivePeers();
        } catch (IllegalStateException leadsNoMore) {
            return List.of();
        }
    }

    /** Returns true once another member leads, which need not be the candidate. */
    boolean transferTo(PeerId candidate, Node node, BooleanSupplier deadlinePassed) {
        Status asked = node.transferLeadershipTo(candidate);
        if (!asked.isOk()) {
            LOG.warn("Leadership cannot be transferred: {}", asked.getErrorMsg());
            return isLedByAnother.getAsBoolean();
        }
        boolean isOver =
                Polling.until(
                        () -> node.getNodeState() != State.STATE_TRANSFERRING, deadlinePassed);
        // If the candidate does not answer, the engine makes this node lead again, or a follower
        // without a leader if no other member answers either.
        return isOver
                && !node.isLeader(false)
                && Polling.until(isLedByAnother, Polling.deadlineIn(SUCCESSOR_TIMEOUT));
    }
}
