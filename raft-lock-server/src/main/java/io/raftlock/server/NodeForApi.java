package io.raftlock.server;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.api.ApiNode;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.metrics.Activity;
import io.raftlock.server.metrics.ActivityRecorder;
import io.raftlock.server.net.Administration;

import java.util.concurrent.CompletableFuture;

/** The parts of a node that its HTTP API uses. */
record NodeForApi(NodeForGateways node, Administration administration, ActivityRecorder recorder)
        implements ApiNode {
    @Override
    public Leadership leadership() {
        return node.leadership();
    }

    @Override
    public String addressOfOther(String memberId) {
        return node.addressOfOther(memberId);
    }

    @Override
    public CompletableFuture<Response.ClusterView> cluster() {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        administration.handle(new Request.DescribeCluster(), answer::complete);
        return answer.thenApply(Response.ClusterView.class::cast);
    }

    @Override
    public Activity activity(long afterMillis) {
        return recorder.after(afterMillis);
    }

    @Override
    public ClientPort clientPort() {
        return node.clientPort();
    }
}
