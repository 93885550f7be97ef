package io.raftlock.server.gateway;

import io.raftlock.protocol.InternalLimits;
import io.raftlock.server.log.Leadership;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;

/**
 * Everything through which a gateway meets time and the leader. The simulation replaces it. Owned
 * by the gateway's thread.
 */
public interface GatewayPlatform {
    long nanoTime();

    Future<?> schedule(Runnable task, long delayMillis);

    /** Whether the thread is about to end, so that nothing new should be scheduled. */
    boolean isStopping();

    /** Opens a link to the leader, or returns null if there is none or its address is unknown. */
    @Nullable Link toLeader(Leadership leadership, GatewayCaller caller);

    InternalLimits limits();
}
