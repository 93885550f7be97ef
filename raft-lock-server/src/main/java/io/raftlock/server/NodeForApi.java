package io.raftlock.server;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.api.ApiNode;
import io.raftlock.server.metrics.Activity;
import io.raftlock.server.metrics.ActivityRecorder;
import io.raftlock.server.net.Administration;

import java.util.concurrent.CompletableFuture;

/** The parts of a node that its HTTP API uses. */
record NodeForApi(NodeForGateways gateway, Administration administration, ActivityRecorder recorder)
        implements ApiNode {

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
}
