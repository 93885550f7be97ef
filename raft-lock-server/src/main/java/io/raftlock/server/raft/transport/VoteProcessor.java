package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;

import io.raftlock.server.raft.engine.EngineElections;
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
 *
 * <p>The engine denies a pre-vote to any candidate outside its own configuration, although that may
 * be out of date. Raft requires a node to vote regardless of its configuration (section 4.1 of
 * Ongaro's dissertation), so such pre-votes are granted here. The engine's binding votes already
 * follow that rule. A removed node gains nothing: whoever knows of its removal has a newer log.
 */
record VoteProcessor(RpcProcessor<Message> engine, PreVoteTies ties)
        implements RpcProcessor<Message> {

    @Override
    public void handleRequest(RpcContext context, Message message) {
        RequestVoteRequest request = (RequestVoteRequest) message;
        if (!request.getPreVote()) {
            engine.handleRequest(context, request);
            return;
        }
        PreVoteContext preVote = new PreVoteContext(context, request, ties);
        if (isFromEligibleNewcomer(request)) {
            preVote.sendResponse(answer(request, /* isGranted= */ true));
        } else {
            engine.handleRequest(preVote, request);
        }
    }

    private static boolean isFromEligibleNewcomer(RequestVoteRequest request) {
        Node node = NodeInternals.find(request.getGroupId(), request.getPeerId());
        return node != null
                && NodeInternals.voters(node).stream()
                        .noneMatch(voter -> voter.toString().equals(request.getServerId()))
                && new EngineElections(node).wouldVoteFor(request);
    }

    /**
     * Returns an answer to a pre-vote that leaves the candidate's term unchanged. That term is one
     * less than the term in the request.
     */
    private static RequestVoteResponse answer(RequestVoteRequest request, boolean isGranted) {
        return RequestVoteResponse.newBuilder()
                .setTerm(request.getTerm() - 1)
                .setGranted(isGranted)
                .build();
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
            context.sendResponse(isDenied ? answer(request, /* isGranted= */ false) : response);
        }

        private boolean isLeader() {
            return NodeInternals.leads(
                    NodeInternals.find(request.getGroupId(), request.getPeerId()));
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
