package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.util.Utils;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.locks.Lock;

/**
 * Triggers a JRaft node's election timeouts early, using reflection. The engine's own {@code
 * TimeoutNow} request is unsuitable, because it skips the pre-vote. This class causes only state
 * changes that the engine's timers or its shutdown could also cause. Thread-safe; methods may
 * block.
 */
public final class EngineElections implements ElectionControl {
    private final Node node;
    private final Lock writeLock;
    private final Field term;
    private final Field ballotBox;
    private final Field lastLeaderTimestamp;
    private final Method handleElectionTimeout;
    private final Method handleVoteTimeout;
    private final Method stepDown;

    /**
     * Looks up the engine's private members.
     *
     * @throws IllegalStateException if this version of the engine lacks one
     */
    public EngineElections(Node node) {
        this.node = node;
        try {
            writeLock = (Lock) accessible(NodeImpl.class.getDeclaredField("writeLock")).get(node);
            term = accessible(NodeImpl.class.getDeclaredField("currTerm"));
            ballotBox = accessible(NodeImpl.class.getDeclaredField("ballotBox"));
            lastLeaderTimestamp =
                    accessible(NodeImpl.class.getDeclaredField("lastLeaderTimestamp"));
            handleElectionTimeout =
                    accessible(NodeImpl.class.getDeclaredMethod("handleElectionTimeout"));
            handleVoteTimeout = accessible(NodeImpl.class.getDeclaredMethod("handleVoteTimeout"));
            stepDown =
                    accessible(
                            NodeImpl.class.getDeclaredMethod(
                                    "stepDown", long.class, boolean.class, Status.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of JRaft is not supported", e);
        }
    }

    private static <T extends AccessibleObject> T accessible(T member) {
        member.setAccessible(true);
        return member;
    }

    @Override
    public long term() {
        return withWriteLock(() -> term.getLong(node));
    }

    @Override
    public List<PeerId> voters() {
        return NodeInternals.voters(node);
    }

    @Override
    public boolean hasLeader() {
        return withWriteLock(
                () ->
                        node.getLeaderId() != null
                                && (node.getNodeState() != State.STATE_FOLLOWER
                                        || lastLeaderTimestamp.getLong(node)
                                                > expiryCutoffMillis()));
    }

    @Override
    public boolean expireLeader(PeerId leader) {
        return withWriteLock(() -> leader.equals(node.getLeaderId()) && expireIfFollower());
    }

    @Override
    public long timeoutLeftMillis() {
        return call(() -> lastLeaderTimestamp.getLong(node)) - expiryCutoffMillis();
    }

    @Override
    public void requestPreVotes() {
        call(() -> handleElectionTimeout.invoke(node));
    }

    @Override
    public void abandonVote() {
        boolean isLeaderlessFollower =
                withWriteLock(() -> node.getLeaderId() == null && expireIfFollower());
        call(() -> (isLeaderlessFollower ? handleElectionTimeout : handleVoteTimeout).invoke(node));
    }

    /** Returns how many entries of its log the node has not applied; 0 unless it leads. */
    public long unappliedEntries() {
        return withWriteLock(
                () ->
                        node.getNodeState() == State.STATE_LEADER
                                ? node.getLastLogIndex() - node.getLastAppliedLogIndex()
                                : 0);
    }

    /**
     * Steps down and names a successor, if the node is the leader in {@code leaderTerm} and a
     * majority has its whole log. This method is needed because the engine refuses a regular
     * leadership transfer until the term's first entry is applied.
     *
     * @return whether the node has stepped down
     */
    public boolean resignIfReplicated(long leaderTerm) {
        return withWriteLock(
                () -> {
                    if (node.getNodeState() != State.STATE_LEADER
                            || term.getLong(node) != leaderTerm
                            || committedIndex() < node.getLastLogIndex()) {
                        return false;
                    }
                    Status reason = new Status(RaftError.ETRANSFERLEADERSHIP, "behind in applying");
                    stepDown.invoke(node, leaderTerm, /* wake up a successor */ true, reason);
                    return true;
                });
    }

    /**
     * Reads the commit index from the ballot box. The node's own getter returns only what the apply
     * thread has seen.
     */
    private long committedIndex() throws IllegalAccessException {
        return ((BallotBox) ballotBox.get(node)).getLastCommittedIndex();
    }

    private boolean expireIfFollower() throws IllegalAccessException {
        if (node.getNodeState() != State.STATE_FOLLOWER) {
            return false;
        }
        lastLeaderTimestamp.setLong(node, expiryCutoffMillis());
        return true;
    }

    /** Returns the time one election timeout ago. A leader silent since then has timed out. */
    private long expiryCutoffMillis() {
        return Utils.monotonicMs() - node.getOptions().getElectionTimeoutMs();
    }

    private interface ReflectiveCall<T> {
        T run() throws ReflectiveOperationException;
    }

    private <T> T withWriteLock(ReflectiveCall<T> operation) {
        writeLock.lock();
        try {
            return call(operation);
        } finally {
            writeLock.unlock();
        }
    }

    private static <T> T call(ReflectiveCall<T> operation) {
        try {
            return operation.run();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the engine failed in an election", e);
        }
    }
}
