package io.raftlock.server.redis;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.gateway.Connector;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds the Redis addresses of the other reachable voters, by asking them when a client wants to
 * know. Redisson follows this list in place of the Sentinels that it was configured with.
 */
final class OtherSentinels {
    private static final long REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    // How long a client waits for a silent node, while no other one is known and otherwise.
    private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long SHORT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RedisNode node;
    private final Connector connector;

    // Nodes are identified by their client addresses.
    private final Map<String, HostPort> redisAddresses = new TreeMap<>();
    private final Set<String> unanswered = new HashSet<>();
    private long nextRefreshNanos;

    OtherSentinels(RedisNode node, Connector connector) {
        this.node = node;
        this.connector = connector;
        nextRefreshNanos = connector.nanoTime();
    }

    CompletableFuture<List<HostPort>> await() {
        long nowNanos = connector.nanoTime();
        if (nowNanos - nextRefreshNanos >= 0) {
            nextRefreshNanos = nowNanos + REFRESH_INTERVAL_NANOS;
            List<String> others = node.otherAddresses();
            redisAddresses.keySet().retainAll(others);
            others.forEach(this::ask);
        }
        return connector
                .await(
                        () ->
                                unanswered.isEmpty()
                                                || (!redisAddresses.isEmpty()
                                                        && connector.nanoTime() - nowNanos
                                                                > SHORT_WAIT_NANOS)
                                        ? this
                                        : null,
                        LONG_WAIT_NANOS)
                .thenApply(over -> List.copyOf(redisAddresses.values()));
    }

    private void ask(String address) {
        if (unanswered.add(address)) {
            connector
                    .askMember(address, Master.SENTINEL_CALLER, new Request.DescribeRedisPort())
                    .thenAccept(response -> onResponse(address, response));
        }
    }

    private void onResponse(String address, Response response) {
        unanswered.remove(address);
        redisAddresses.remove(address);
        if (response instanceof Response.RedisPort port && !port.address().isEmpty()) {
            redisAddresses.put(address, HostPort.parse(port.address()));
        }
    }
}
