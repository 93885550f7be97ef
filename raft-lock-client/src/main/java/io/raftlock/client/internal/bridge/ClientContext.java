package io.raftlock.client.internal.bridge;

import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.link.Endpoints;
import io.raftlock.connection.ClusterPin;

import java.time.Duration;

/** The settings and services that all components of a client share. */
public record ClientContext(
        ClientSettings settings,
        Platform platform,
        SupervisedLoop loop,
        Callbacks callbacks,
        ClientMetrics metrics,
        Endpoints endpoints,
        ClusterPin cluster) {

    /** Returns the time on the loop's clock at which a request that begins now times out. */
    public long requestDeadline() {
        return Durations.deadline(loop(), Durations.nanos(settings.requestTimeout()));
    }

    /** Returns the exception for a request that has timed out. */
    public RuntimeException unavailable() {
        return unavailable(settings.requestTimeout());
    }

    public RuntimeException unavailable(Duration elapsedTime) {
        Throwable failure = loop.generation().failure();
        return failure != null
                ? Errors.internalError(failure)
                : Errors.unavailable(elapsedTime, endpoints.failures());
    }
}
