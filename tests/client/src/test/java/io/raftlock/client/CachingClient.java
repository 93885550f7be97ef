package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What tests of cached locks start from: a client that keeps its locks for a minute. */
abstract class CachingClient extends SimulatedClient {
    static final Duration CACHE_TIME = Duration.ofMinutes(1);
    static final AcquireOptions UNCACHED = AcquireOptions.defaults().cacheFor(Duration.ZERO);

    final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @BeforeEach
    void buildCachingClient() {
        client = build(builder().cacheFor(CACHE_TIME).meterRegistry(registry), 3);
        lock = client.lock("k");
    }

    @AfterEach
    void nothingIsLeft() {
        var gauges =
                List.of(
                        registry.get("raftlock.client.cached").gauge(),
                        registry.get("raftlock.client.held").gauge());
        close(client);
        assertThat(gauges).allSatisfy(gauge -> assertThat(gauge.value()).isZero());
    }

    /** Leaves the lock with the client, and returns the token of the cluster's grant. */
    FencingToken cache() {
        LockGrant first = grant();
        release(first);
        return first.token();
    }

    /** Takes the lock while time stands still, so without the cluster. */
    LockGrant take() {
        return take(AcquireOptions.defaults());
    }

    LockGrant take(AcquireOptions options) {
        CompletableFuture<LockGrant> future = lock.acquireAsync(options);
        loop.settle();
        return valueOf(future);
    }

    /** Releases likewise. */
    void release(LockGrant grant) {
        CompletableFuture<Void> future = grant.releaseAsync();
        loop.settle();
        assertThat(future).isCompleted();
    }

    /** Asks for the lock, which the client must not hand out by itself. */
    CompletableFuture<LockGrant> miss() {
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.settle();
        assertThat(future).isNotDone();
        return future;
    }

    <T> T soon(CompletableFuture<T> future) {
        timeUntilDone(future, Duration.ofSeconds(1));
        return valueOf(future);
    }

    boolean isWithClient() {
        return server.isHeldBy(session(), "k");
    }

    Request.Acquire lastAcquire() {
        List<Request.Acquire> all = cluster.received(Request.Acquire.class);
        return all.get(all.size() - 1);
    }
}
