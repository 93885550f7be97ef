package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;

import io.raftlock.server.raft.engine.NodeInternals;

import java.util.concurrent.Executor;

/**
 * Passes vote requests to the engine, and denies the pre-votes that could lead to a split vote. The
 * check runs after the engine has responded, as this node may have requested pre-votes itself
 * meanwhile.
 *
 * <p>A leader denies all pre-votes. On its own, the engine would grant them early in its term and
 * while a follower is slow to answer. With three nodes, a single follower that wrongly suspected a
 * failure could then depose the leader.
 */
record VoteProcessor(RpcProcessor<Message> engine, PreVoteTies ties)
        implements RpcProcessor<Message> {

    @Override
    public void handleRequest(RpcContext context, Message message) {
        RequestVoteRequest request = (RequestVoteRequest) message;
        engine.handleRequest(
                request.getPreVote() ? new PreVoteContext(context, request, ties) : context,
                request);
    }

    @Override
    public String interest() {
        return engine.interest();
    }

    @Override
    public Executor executor() {
        return engine.executor();
    }

    private record PreVoteContext(RpcContext context, RequestVoteRequest request, PreVoteTies ties)
            implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            boolean isGrant = response instanceof RequestVoteResponse vote && vote.getGranted();
            boolean isDenied = isGrant && (isLeader() || !ties.mayGrant(request));
            context.sendResponse(isDenied ? denial() : response);
        }

        private boolean isLeader() {
            return NodeInternals.leads(request.getGroupId(), request.getPeerId());
        }

        /**
         * Returns a denial that leaves the candidate's state unchanged. It carries the candidate's
         * current term, which is one less than the term in a pre-vote request.
         */
        private RequestVoteResponse denial() {
            return RequestVoteResponse.newBuilder()
                    .setTerm(request.getTerm() - 1)
                    .setGranted(false)
                    .build();
        }

        @Override
        public Connection getConnection() {
            return context.getConnection();
        }

        @Override
        public String getRemoteAddress() {
            return context.getRemoteAddress();
        }
    }
}
