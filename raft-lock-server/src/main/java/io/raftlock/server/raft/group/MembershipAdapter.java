package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;

import io.raftlock.protocol.Response;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.membership.MembershipChanger;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.Supplier;

/** Gives the {@link MembershipChanger} access to the Raft group. Thread-safe. */
record MembershipAdapter(
        Proposer proposer,
        GroupLeadership leadership,
        GroupProgress progress,
        Supplier<Node> runningNode,
        Supplier<Response.ClusterView> view)
        implements MembershipChanger.Group {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipAdapter.class);

    @Override
    public long leaderTerm() {
        return proposer.leaderTerm();
    }

    @Override
    public Node node() {
        return runningNode.get();
    }

    @Override
    public void transferLeadership() {
        if (!leadership.transfer(Polling.deadlineIn(LeadershipTransfer.TIMEOUT))) {
            LOG.warn("No other member has taken leadership yet");
        }
    }

    @Override
    public List<String> stalledVoters() {
        return progress.current().behind();
    }

    @Override
    public List<String> steadyVoters() {
        return progress.steadyVoters();
    }

    @Override
    public List<Response.MemberView> members() {
        return view.get().members();
    }
}
