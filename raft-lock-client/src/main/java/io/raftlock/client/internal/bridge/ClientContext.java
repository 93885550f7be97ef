package io.raftlock.client.internal.bridge;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.Endpoints;

import java.time.Duration;

/** What all parts of one client share. */
public record ClientContext(
        ClientSettings settings,
        Platform platform,
        Callbacks callbacks,
        ClientMetrics metrics,
        Endpoints endpoints) {
    public Loop loop() {
        return platform.loop();
    }

    /** Returns the time on the loop's clock at which a request that begins now times out. */
    public long requestDeadline() {
        return Durations.deadline(loop(), Durations.nanos(settings.requestTimeout()));
    }

    /** Returns the exception of a request that has timed out. */
    public ClusterUnavailableException unavailable() {
        return unavailable(settings.requestTimeout());
    }

    public ClusterUnavailableException unavailable(Duration tried) {
        return Errors.unavailable(tried, endpoints.failures());
    }
}
