package io.raftlock.server.redis;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.HostPort;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.log.Leadership;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Resolves the address that this node reports as the master when it acts as a Redis Sentinel. That
 * address is the leader's Redis address, which only the leader knows. If the leader has no Redis
 * port, the node reports its own address, since any node serves any command.
 */
final class Master {
    static final long POLL_MILLIS = 50;

    /** How long to wait for the address; longer than an election takes. */
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    static final RedisCaller SENTINEL_CALLER = new RedisCaller("sentinel", null);

    private final GatewayNode node;
    private final GatewayPlatform platform;
    private final HostPort ownAddress;

    /** The leader and term for which the address was cached or is being queried. */
    private String leaderId = "";

    private long term;
    private @Nullable HostPort address;
    private @Nullable Link queryLink;

    Master(GatewayNode node, GatewayPlatform platform, HostPort ownAddress) {
        this.node = node;
        this.platform = platform;
        this.ownAddress = ownAddress;
    }

    /** Returns the address, or null while there is no leader or it has not answered. */
    @Nullable HostPort current() {
        Leadership leadership = node.leadership();
        if (!leadership.leaderId().equals(leaderId) || leadership.term() != term) {
            leaderId = leadership.leaderId();
            term = leadership.term();
            address = null;
            Link staleLink = queryLink;
            queryLink = null;
            if (staleLink != null) {
                staleLink.close();
            }
        }
        if (leadership.leading()) {
            return ownAddress;
        }
        if (address == null && queryLink == null && !leaderId.isEmpty()) {
            queryLeader(leadership);
        }
        // A node that is cut off cannot stand in for a leader without a Redis port.
        return leadership.isCutOff() && ownAddress.equals(address) ? null : address;
    }

    private void queryLeader(Leadership leadership) {
        Link link = platform.toLeader(leadership, SENTINEL_CALLER);
        queryLink = link;
        if (link != null) {
            link.welcome()
                    .thenCompose(welcome -> link.ask(new Request.DescribeRedisPort()))
                    .thenAccept(response -> onResponse(link, response));
        }
    }

    private void onResponse(Link link, Response response) {
        link.close();
        if (link != queryLink) {
            return;
        }
        queryLink = null;
        if (response instanceof Response.RedisPort port) {
            address = port.address().isEmpty() ? ownAddress : HostPort.parse(port.address());
        } else if (response instanceof Response.Refused) {
            // The leader runs an older release.
            address = ownAddress;
        }
    }

    /**
     * Completes with the address, or fails with {@link HangUp} on timeout. That failure closes the
     * connection, so that the client tries another Sentinel.
     */
    CompletableFuture<HostPort> await() {
        CompletableFuture<HostPort> result = new CompletableFuture<>();
        await(result, platform.nanoTime());
        return result;
    }

    private void await(CompletableFuture<HostPort> result, long sinceNanos) {
        HostPort masterAddress = current();
        if (masterAddress != null) {
            result.complete(masterAddress);
        } else if (platform.nanoTime() - sinceNanos > TIMEOUT_NANOS) {
            result.completeExceptionally(new HangUp());
        } else {
            platform.schedule(() -> await(result, sinceNanos), POLL_MILLIS / 5);
        }
    }
}
