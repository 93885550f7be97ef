package io.raftlock.server.redis;

import io.raftlock.io.HostPort;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.log.Leadership;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tracks the open connections, to notify subscribers of a new Sentinel {@link Master} and to
 * disconnect clients if the node has no leader or is cut off from it. Clients and load balancers
 * look for another node only after a disconnect, unless they poll the Sentinels.
 */
final class OpenConnections {
    /**
     * How long connections stay open while there is no leader. This is longer than an election
     * takes. A connection opened during the outage also stays open this long, so that its client
     * receives the errors that explain why its commands fail.
     */
    private static final long LEADERLESS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * How long after its last poll of the Sentinels a host keeps its connections without a leader.
     * Such a client finds a new leader by itself, and would use up its retries on closed
     * connections. Those that change plain keys belong to another client on that host.
     */
    private static final long POLLING_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int MAX_POLLING_HOSTS = 10_000;

    /**
     * The delay before a new master is published, which lets clients finish reconnecting. ioredis
     * gives up permanently if a master switch interrupts its reconnect.
     */
    private static final long PUBLISH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final GatewayNode node;
    private final GatewayPlatform platform;
    private final Upstreams upstreams;
    private final Master master;
    private final int maxProtectedSubscribers;

    /** The open connections and their opening times, oldest first. */
    private final Map<RedisConnection, Long> openedAtNanos = new LinkedHashMap<>();

    private final Set<RedisConnection> subscribers = new LinkedHashSet<>();

    /** The connections that have worked with keys. Any thread may read it. */
    private final Set<RedisConnection> lockClients = ConcurrentHashMap.newKeySet();

    /** When each host last polled the Sentinels while there was a leader, oldest first. */
    private final SequencedMap<String, Long> polledAtNanos = new LinkedHashMap<>();

    private long lastTickNanos;
    private long previousTickNanos;
    private long leaderSeenNanos;
    private @Nullable HostPort lastMaster;
    private long masterChangedNanos;
    private boolean isTicking;

    /**
     * Creates an empty registry.
     *
     * @param maxProtectedSubscribers the maximum number of subscribers that are protected from
     *     eviction at the connection limit. The number is limited because subscribing requires no
     *     authentication
     */
    OpenConnections(
            GatewayNode node,
            GatewayPlatform platform,
            Upstreams upstreams,
            Master master,
            int maxProtectedSubscribers) {
        this.master = master;
        this.node = node;
        this.platform = platform;
        this.upstreams = upstreams;
        this.maxProtectedSubscribers = maxProtectedSubscribers;
    }

    void add(RedisConnection connection) {
        openedAtNanos.put(connection, platform.nanoTime());
        if (!isTicking) {
            leaderSeenNanos = platform.nanoTime();
            lastTickNanos = leaderSeenNanos;
            previousTickNanos = leaderSeenNanos;
            scheduleTick();
        }
    }

    /**
     * Returns the earliest time at which a command that is read now can have arrived. Sockets are
     * read between any two ticks, so this includes the time for which the process was paused.
     */
    long earliestArrivalNanos() {
        return previousTickNanos;
    }

    /** Registers a subscriber, and returns whether it should be protected from eviction. */
    boolean addSubscriber(RedisConnection connection) {
        return openedAtNanos.containsKey(connection)
                && subscribers.add(connection)
                && subscribers.size() <= maxProtectedSubscribers;
    }

    void addLockClient(RedisConnection connection) {
        if (openedAtNanos.containsKey(connection)) {
            lockClients.add(connection);
        }
    }

    void addPollingHost(String host) {
        // Polls during an outage do not count, because other clients may share the host.
        if (!node.leadership().leaderId().isEmpty()) {
            polledAtNanos.putLast(host, platform.nanoTime());
        }
        if (polledAtNanos.size() > MAX_POLLING_HOSTS) {
            polledAtNanos.pollFirstEntry();
        }
    }

    private boolean pollsSentinels(String host, long nowNanos) {
        Long polledNanos = polledAtNanos.get(host);
        return polledNanos != null && nowNanos - polledNanos < POLLING_GRACE_NANOS;
    }

    /**
     * Disconnects the clients whose counted locks a stopping node refuses, and that would not leave
     * by themselves because they poll no Sentinel.
     */
    void closeThoseThatStay() {
        long nowNanos = platform.nanoTime();
        lockClients.stream()
                .filter(each -> !each.changesPlainKeys() && !pollsSentinels(each.host(), nowNanos))
                .toList()
                .forEach(RedisConnection::endAfterReplies);
    }

    boolean hasLockClients() {
        return !lockClients.isEmpty();
    }

    void remove(RedisConnection connection) {
        lockClients.remove(connection);
        openedAtNanos.remove(connection);
        subscribers.remove(connection);
    }

    private void scheduleTick() {
        isTicking = !openedAtNanos.isEmpty();
        if (isTicking) {
            platform.schedule(this::tick, Master.POLL_MILLIS);
        }
    }

    private void tick() {
        try {
            long nowNanos = platform.nanoTime();
            previousTickNanos = lastTickNanos;
            lastTickNanos = nowNanos;
            Leadership leadership = node.leadership();
            if (!leadership.leaderId().isEmpty()) {
                leaderSeenNanos = nowNanos;
                publishMasterChange(nowNanos);
                if (leadership.isCutOff()) {
                    // Subscribers stay: this node still wakes them, and some never subscribe again.
                    upstreams.failWaits(Refusal.cutOff(leadership));
                    closeOldConnections(nowNanos, each -> !subscribers.contains(each));
                }
            } else if (nowNanos - leaderSeenNanos > LEADERLESS_TIMEOUT_NANOS) {
                upstreams.failWaits(new Refusal("TRYAGAIN " + Upstream.NO_LEADER));
                closeOldConnections(
                        nowNanos,
                        each -> each.changesPlainKeys() || !pollsSentinels(each.host(), nowNanos));
            }
        } finally {
            scheduleTick();
        }
    }

    private void publishMasterChange(long nowNanos) {
        HostPort address = subscribers.isEmpty() ? null : master.current();
        if (address != null && !address.equals(lastMaster)) {
            lastMaster = address;
            masterChangedNanos = nowNanos;
        }
        if (address != null && nowNanos - masterChangedNanos >= PUBLISH_DELAY_NANOS) {
            List.copyOf(subscribers).forEach(subscriber -> subscriber.publishSwitch(address));
        }
    }

    private void closeOldConnections(long nowNanos, Predicate<RedisConnection> filter) {
        long cutoffNanos = nowNanos - LEADERLESS_TIMEOUT_NANOS;
        List<RedisConnection> oldConnections =
                openedAtNanos.entrySet().stream()
                        .takeWhile(each -> each.getValue() - cutoffNanos < 0)
                        .map(Map.Entry::getKey)
                        .filter(filter)
                        .toList();
        for (RedisConnection connection : oldConnections) {
            remove(connection);
            connection.endAfterReplies();
        }
    }
}
