package io.raftlock.server.gateway;

import io.raftlock.connection.ClusterPin;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.server.log.Leadership;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;

/**
 * A gateway's clock, timers and connections to the leader. Simulation tests supply their own
 * implementation. Owned by the gateway's thread.
 */
public interface GatewayPlatform {
    long nanoTime();

    Future<?> schedule(Runnable task, long delayMillis);

    /** Whether the gateway's thread is about to end, so that nothing new should be scheduled. */
    boolean isStopping();

    /**
     * Opens a link to the leader, or returns null if there is no leader or its address is unknown.
     */
    @Nullable Link toLeader(Leadership leadership, GatewayCaller caller);

    /** Returns the gateway's own cluster, to which each link must lead. */
    ClusterPin cluster();

    /** Returns the internal page sizes and caps, such as the number of acquires per keep-alive. */
    InternalLimits limits();
}
