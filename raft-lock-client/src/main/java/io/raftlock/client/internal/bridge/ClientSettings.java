package io.raftlock.client.internal.bridge;

import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.HandOffLimit;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Login;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The settings from a client's builder.
 *
 * @param cluster the name or id of the expected cluster, or empty
 * @param cacheFor how long an unused lock stays cached
 * @param handOff the limit on passing a lock directly between callers in this client
 * @param clientName the name that the application gave the client, or empty if it gave none
 * @param metrics creates the metrics, given the client's name
 */
public record ClientSettings(
        List<HostPort> endpoints,
        String cluster,
        Duration sessionTtl,
        Duration requestTimeout,
        Duration cacheFor,
        HandOffLimit handOff,
        Duration longWaitThreshold,
        UnavailablePolicy whenUnavailable,
        boolean asyncRelease,
        String clientName,
        @Nullable Login login,
        @Nullable Executor callbackExecutor,
        Function<String, ClientMetrics> metrics,
        ClientTracing tracing) {}
