package io.raftlock.server.api;

import io.raftlock.protocol.Response;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.metrics.Activity;
import io.raftlock.server.metrics.LockAges;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What the API needs from its node. Called on the API's thread; nothing here blocks. */
public interface ApiNode {
    /** Returns the view of the node that is needed to forward requests to the leader. */
    GatewayNode gateway();

    /** Returns the id of the cluster, and which of its members this node can reach. */
    CompletableFuture<Response.ClusterView> cluster();

    /** Returns the progress report that shows whether the cluster can grant locks. */
    Response.Progress progress();

    /**
     * Returns the samples for the console's charts that were taken after the given wall-clock time.
     */
    Activity activity(long afterMillis);

    /** Returns the ages of the oldest hold and wait; empty unless this node is the leader. */
    Optional<LockAges> lockAges();
}
