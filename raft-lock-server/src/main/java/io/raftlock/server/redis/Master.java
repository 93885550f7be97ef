package io.raftlock.server.redis;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.gateway.Connector;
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

    private final RedisNode node;
    private final Connector connector;
    private final HostPort ownAddress;

    /** The leader and term for which the address was cached or is being queried. */
    private String leaderId = "";

    private long term;
    private @Nullable CompletableFuture<Response> query;

    Master(RedisNode node, Connector connector, HostPort ownAddress) {
        this.node = node;
        this.connector = connector;
        this.ownAddress = ownAddress;
    }

    /** Returns the address, or null while there is no leader or it has not answered. */
    @Nullable HostPort current() {
        Leadership leadership = node.leadership();
        if (!leadership.leaderId().equals(leaderId) || leadership.term() != term) {
            leaderId = leadership.leaderId();
            term = leadership.term();
            query = null;
        }
        if (leadership.leading()) {
            return ownAddress;
        }
        if (query == null) {
            query =
                    connector.askMember(
                            node.addressOfOther(leaderId),
                            SENTINEL_CALLER,
                            new Request.DescribeRedisPort());
        }
        if (!(query.getNow(null) instanceof Response.RedisPort port)) {
            query = query.isDone() ? null : query;
            return null;
        }
        if (!port.address().isEmpty()) {
            return HostPort.parse(port.address());
        }
        // A node that is cut off cannot stand in for a leader without a Redis port.
        return leadership.isCutOff() ? null : ownAddress;
    }

    /**
     * Completes with the address, or fails with {@link HangUp} on timeout. That failure closes the
     * connection, so that the client tries another Sentinel.
     */
    CompletableFuture<HostPort> await() {
        return connector
                .await(this::current, TIMEOUT_NANOS)
                .thenApply(master -> master.orElseThrow(HangUp::new));
    }
}
