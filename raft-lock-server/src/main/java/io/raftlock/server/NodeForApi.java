package io.raftlock.server;

import io.raftlock.protocol.Response;
import io.raftlock.server.api.ApiNode;
import io.raftlock.server.metrics.Activity;
import io.raftlock.server.metrics.ActivityRecorder;
import io.raftlock.server.metrics.LockAgeWatch;
import io.raftlock.server.metrics.LockAges;
import io.raftlock.server.raft.group.RaftGroup;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The parts of a node that its HTTP API uses. */
record NodeForApi(
        NodeForGateways gateway, RaftGroup group, ActivityRecorder recorder, LockAgeWatch ageWatch)
        implements ApiNode {
    @Override
    public CompletableFuture<Response.ClusterView> cluster() {
        return CompletableFuture.completedFuture(group.view());
    }

    @Override
    public Response.Progress progress() {
        return group.progress();
    }

    @Override
    public Activity activity(long afterMillis) {
        return recorder.after(afterMillis);
    }

    @Override
    public Optional<LockAges> lockAges() {
        return ageWatch.ages();
    }
}
