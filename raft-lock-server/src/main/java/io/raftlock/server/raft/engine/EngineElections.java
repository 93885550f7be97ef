package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.Utils;

import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

/**
 * Starts elections before a JRaft node's timers fire. This class causes only state changes that the
 * engine's timers or its leadership transfer could also cause. Thread-safe; methods may block.
 */
public final class EngineElections implements ElectionControl {
    private final Node node;
    private final Lock writeLock;

    public EngineElections(Node node) {
        this.node = node;
        writeLock = (Lock) PrivateMember.WRITE_LOCK.get(node);
    }

    @Override
    public long term() {
        return withWriteLock(() -> PrivateMember.TERM.getLong(node));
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
                                        || timeoutLeftMillis() > 0));
    }

    @Override
    public boolean expireLeader(PeerId leader) {
        return withWriteLock(() -> leader.equals(node.getLeaderId()) && expireIfFollower());
    }

    @Override
    public long timeoutLeftMillis() {
        // The engine gives a sole voter a timeout that never ends. It does so even after that node
        // has
        // stepped down while adding a second voter, and then nobody would ever start an election.
        if (hasEndlessTimeout()) {
            boolean _ = withWriteLock(() -> hasEndlessTimeout() && expireIfFollower());
        }
        return PrivateMember.LAST_LEADER_TIMESTAMP.getLong(node) - expiryCutoffMillis();
    }

    @Override
    public void requestPreVotes() {
        PrivateMember.HANDLE_ELECTION_TIMEOUT.invoke(node);
    }

    @Override
    public void abandonVote() {
        if (withWriteLock(() -> node.getLeaderId() == null && expireIfFollower())) {
            requestPreVotes();
        } else {
            PrivateMember.HANDLE_VOTE_TIMEOUT.invoke(node);
        }
    }

    /**
     * Tells a follower to start an election without a pre-vote, unless it knows that {@code term}
     * is over. This is the last step of a leadership transfer. On its own, it also works while the
     * engine is blocked, cannot send entries, or has not applied the term's first entry. Never
     * blocks.
     */
    public void nominate(PeerId follower, long term) {
        TimeoutNowRequest request =
                TimeoutNowRequest.newBuilder()
                        .setGroupId(node.getGroupId())
                        .setServerId(node.getNodeId().getPeerId().toString())
                        .setPeerId(follower.toString())
                        .setTerm(term)
                        .build();
        int timeoutMillis = node.getOptions().getElectionTimeoutMs();
        ((NodeImpl) node)
                .getRpcService()
                .timeoutNow(follower.getEndpoint(), request, timeoutMillis, null);
    }

    /**
     * Whether this node could vote for the sender of a pre-vote request: it hears no leader, and
     * neither its term nor its log is newer. Changes no term and no vote.
     */
    public boolean wouldVoteFor(RequestVoteRequest request) {
        LogId candidatesLog = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
        return node.getNodeState().isActive()
                && !hasLeader()
                && request.getTerm() > term()
                && candidatesLog.compareTo(lastLogId()) >= 0;
    }

    private LogId lastLogId() {
        return ((LogManager) PrivateMember.LOG_MANAGER.get(node))
                .getLastLogId(/* isFlush= */ false);
    }

    private boolean hasEndlessTimeout() {
        return PrivateMember.LAST_LEADER_TIMESTAMP.getLong(node) == Long.MAX_VALUE;
    }

    private boolean expireIfFollower() {
        if (node.getNodeState() != State.STATE_FOLLOWER) {
            return false;
        }
        PrivateMember.LAST_LEADER_TIMESTAMP.set(node, expiryCutoffMillis());
        return true;
    }

    /** Returns the time one election timeout ago. A leader silent since then has timed out. */
    private long expiryCutoffMillis() {
        return Utils.monotonicMs() - node.getOptions().getElectionTimeoutMs();
    }

    private <T> T withWriteLock(Supplier<T> operation) {
        writeLock.lock();
        try {
            return operation.get();
        } finally {
            writeLock.unlock();
        }
    }
}
