package io.raftlock.server.redis;

import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.gateway.Links;
import io.raftlock.server.log.Leadership;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Keeps an {@link Upstream}, which sends requests to the leader, for each caller. */
final class Upstreams {

    private final GatewayNode node;
    private final GatewayPlatform platform;
    private final Function<RedisCaller, Upstream> factory;
    private final Links<RedisCaller, Upstream> links;
    private boolean isDraining;

    /**
     * Creates the table.
     *
     * @param ttlMillis the TTL of each session
     */
    Upstreams(GatewayNode node, GatewayPlatform platform, long ttlMillis, int maxUpstreams) {
        this.node = node;
        this.platform = platform;
        factory = caller -> new Upstream(platform, caller, ttlMillis);
        links = new Links<>(platform, maxUpstreams);
    }

    /**
     * Returns the caller's upstream, for immediate use.
     *
     * @throws Refusal if there is no room for another one, or the node is stopping
     */
    Upstream of(RedisCaller caller) {
        if (isDraining) {
            throw stoppingRefusal();
        }
        Upstream upstream = links.get(caller, factory);
        if (upstream == null) {
            throw new Refusal(
                    "TRYAGAIN this node serves too many hosts and users at once: try again, or use another node");
        }
        return upstream;
    }

    int unsentCalls(RedisCaller caller) {
        return links.unsentCalls(caller);
    }

    /** Refuses new commands, cancels all queued acquires, and completes when no request is left. */
    CompletableFuture<?> drain(long timeoutNanos) {
        isDraining = true;
        return platform.await(
                () -> {
                    failWaits(stoppingRefusal());
                    return links.all().stream().allMatch(Upstream::isIdle) ? this : null;
                },
                timeoutNanos);
    }

    void failWaits(Refusal why) {
        links.all().forEach(upstream -> upstream.failWaits(why));
    }

    static Refusal stoppingRefusal() {
        return new Refusal("TRYAGAIN this node is stopping: use another node");
    }

    /**
     * Ends all sessions, so that their acquires leave the lock queues now rather than when the
     * sessions expire.
     */
    void close() {
        links.all().forEach(Upstream::close);
    }

    /**
     * Completes when this node leads or follows a leader, or fails with a {@link Refusal} on
     * timeout.
     */
    CompletableFuture<Leadership> awaitLeader() {
        return platform.await(
                        () -> node.leadership().leaderId().isEmpty() ? null : node.leadership(),
                        Upstream.TIMEOUT_NANOS)
                .thenApply(
                        known ->
                                known.orElseThrow(() -> new Refusal("TRYAGAIN " + Link.NO_LEADER)));
    }

    Future<?> schedule(Runnable task, long delayMillis) {
        return platform.schedule(task, delayMillis);
    }

    long nanoTime() {
        return platform.nanoTime();
    }
}
