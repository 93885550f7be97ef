package io.raftlock.server.redis;

import io.raftlock.server.gateway.GatewayPlatform;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Keeps an {@link Upstream}, which sends requests to the leader, for each caller. While any
 * upstream exists, a timer drives retries, timeouts and keep-alives.
 */
final class Upstreams {
    private static final long TICK_MILLIS = 20;

    private final GatewayPlatform platform;
    private final LeaderSession.Context context;
    private final int maxUpstreams;

    /** The upstreams, least recently used first. */
    private final Map<RedisCaller, Upstream> byCaller = new LinkedHashMap<>(16, 0.75f, true);

    private boolean isTicking;
    private boolean isDraining;

    Upstreams(LeaderSession.Context context, int maxUpstreams) {
        this.platform = context.platform();
        this.context = context;
        this.maxUpstreams = maxUpstreams;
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
        Upstream existing = byCaller.get(caller);
        if (existing != null) {
            return existing;
        }
        if (byCaller.size() >= maxUpstreams) {
            evictOne();
        }
        Upstream newUpstream = new Upstream(context, caller, platform::nanoTime);
        byCaller.put(caller, newUpstream);
        if (!isTicking) {
            isTicking = true;
            schedule(this::tick, TICK_MILLIS);
        }
        return newUpstream;
    }

    private void evictOne() {
        for (Map.Entry<RedisCaller, Upstream> each : byCaller.entrySet()) {
            if (each.getValue().isIdle()) {
                Upstream evicted = each.getValue();
                byCaller.remove(each.getKey());
                evicted.abandon();
                return;
            }
        }
        throw new Refusal(
                "TRYAGAIN this node serves too many hosts and users at once: try again, or use another node");
    }

    private void tick() {
        long nowNanos = platform.nanoTime();
        List<Map.Entry<RedisCaller, Upstream>> entries = new ArrayList<>();
        byCaller.forEach((caller, upstream) -> entries.add(Map.entry(caller, upstream)));
        try {
            for (Map.Entry<RedisCaller, Upstream> each : entries) {
                // tick() returns false once the upstream is no longer needed.
                if (!each.getValue().tick(nowNanos)) {
                    byCaller.remove(each.getKey(), each.getValue());
                }
            }
        } finally {
            isTicking = !byCaller.isEmpty() && !platform.isStopping();
            if (isTicking) {
                schedule(this::tick, TICK_MILLIS);
            }
        }
    }

    /**
     * Refuses new commands, cancels all queued acquires, and completes the future when no request
     * is left.
     */
    void drain(CompletableFuture<Void> drained) {
        isDraining = true;
        failWaits(stoppingRefusal());
        if (byCaller.values().stream().allMatch(Upstream::isIdle)) {
            drained.complete(null);
        } else if (!drained.isDone()) {
            schedule(() -> drain(drained), TICK_MILLIS);
        }
    }

    void failWaits(Refusal why) {
        List.copyOf(byCaller.values()).forEach(upstream -> upstream.failWaits(why));
    }

    static Refusal stoppingRefusal() {
        return new Refusal("TRYAGAIN this node is stopping: use another node");
    }

    /**
     * Ends all sessions, so that their acquires leave the lock queues now rather than when the
     * sessions expire.
     */
    void close() {
        List.copyOf(byCaller.values()).forEach(Upstream::abandon);
    }

    /**
     * Completes when this node leads or follows a leader, or fails with a {@link Refusal} on
     * timeout.
     */
    CompletableFuture<Void> awaitLeader() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        awaitLeader(result, platform.nanoTime());
        return result;
    }

    private void awaitLeader(CompletableFuture<Void> result, long sinceNanos) {
        if (!context.node().leadership().leaderId().isEmpty()) {
            result.complete(null);
        } else if (platform.nanoTime() - sinceNanos > Upstream.TIMEOUT_NANOS) {
            result.completeExceptionally(new Refusal("TRYAGAIN " + Upstream.NO_LEADER));
        } else {
            schedule(() -> awaitLeader(result, sinceNanos), TICK_MILLIS);
        }
    }

    Future<?> schedule(Runnable task, long delayMillis) {
        return platform.schedule(task, delayMillis);
    }

    long nanoTime() {
        return platform.nanoTime();
    }
}
