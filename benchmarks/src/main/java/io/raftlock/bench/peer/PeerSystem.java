package io.raftlock.bench.peer;

import com.hazelcast.client.HazelcastClient;

import io.etcd.jetcd.Client;
import io.raftlock.client.RaftLockClient;

import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.redisson.Redisson;

import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

import java.time.Duration;
import java.util.List;

/**
 * The systems that can be compared. Some are variants of another: the same servers, used
 * differently.
 */
public enum PeerSystem {
    RAFT_LOCK("raft-lock"),
    RAFT_LOCK_ASYNC_RELEASE("raft-lock, async release (opt-in)"),
    RAFT_LOCK_HAND_OFF("raft-lock, local hand-off (opt-in)"),
    RAFT_LOCK_REDIS_PORT("SET NX on raft-lock's Redis port"),
    REDIS("SET NX on Redis, no persistence"),
    REDIS_FSYNC("SET NX on Redis, fsync always"),
    /** Its lock is not fair. */
    REDISSON("Redisson on Redis"),
    REDISSON_FAIR("Redisson's fair lock"),
    HAZELCAST("Hazelcast CP"),
    ZOOKEEPER("Curator on ZooKeeper"),
    ETCD("jetcd on etcd");

    private static final Duration CACHE_TIME = Duration.ofMinutes(1);
    private static final int LOCAL_TURNS = 16;
    private static final Duration LOCAL_TIME = Duration.ofMillis(50);

    private final String label;

    PeerSystem(String label) {
        this.label = label;
    }

    /** Returns its name for people. */
    public String label() {
        return label;
    }

    /** Returns the system that this one is a variant of, or else this one. */
    public PeerSystem base() {
        return switch (this) {
            case RAFT_LOCK_ASYNC_RELEASE, RAFT_LOCK_HAND_OFF, RAFT_LOCK_REDIS_PORT -> RAFT_LOCK;
            case REDISSON_FAIR -> REDISSON;
            case RAFT_LOCK, REDIS, REDIS_FSYNC, REDISSON, HAZELCAST, ZOOKEEPER, ETCD -> this;
        };
    }

    /** Whether it is raft-lock with an option that is off by default. */
    public boolean isOptIn() {
        return base() == RAFT_LOCK && this != RAFT_LOCK;
    }

    /** Whether it is measured with methods that do not block. */
    public boolean isAsync() {
        return this == RAFT_LOCK || this == REDISSON || this == ETCD;
    }

    /** Whether it is measured with callers that renew their lock and wait for the answer. */
    public boolean canRenew() {
        return this == RAFT_LOCK || this == REDISSON || this == ZOOKEEPER || this == ETCD;
    }

    /** Makes a client for {@link Tuning#THROUGHPUT}. */
    public Peer connect(List<String> endpoints, int number) {
        return connect(endpoints, number, Tuning.THROUGHPUT);
    }

    /**
     * Makes a client.
     *
     * @param endpoints host:port of each server
     * @param number of the client, for its name
     */
    public Peer connect(List<String> endpoints, int number, Tuning tuning) {
        String name = "bench-" + number;
        return switch (this) {
            case RAFT_LOCK -> RaftLockPeer.connect(endpoints, name);
            case RAFT_LOCK_ASYNC_RELEASE ->
                    RaftLockPeer.connect(endpoints, name, builder -> builder.asyncRelease(true));
            case RAFT_LOCK_HAND_OFF ->
                    RaftLockPeer.connect(
                            endpoints,
                            name,
                            builder ->
                                    builder.cacheFor(CACHE_TIME)
                                            .localHandOff(LOCAL_TURNS, LOCAL_TIME));
            case RAFT_LOCK_REDIS_PORT ->
                    new JedisPeer(redisPortOf(endpoints.get(number % endpoints.size())));
            case REDIS, REDIS_FSYNC -> new JedisPeer(endpoints.get(0));
            case REDISSON -> RedissonPeer.connect(endpoints, false);
            case REDISSON_FAIR -> RedissonPeer.connect(endpoints, true);
            case HAZELCAST -> HazelcastPeer.connect(endpoints);
            case ZOOKEEPER -> CuratorPeer.connect(endpoints, tuning);
            case ETCD -> EtcdPeer.connect(endpoints, tuning);
        };
    }

    /** The Redis port of a node is 300 above its client port. */
    private static String redisPortOf(String clientAddress) {
        HostAndPort client = HostAndPort.from(clientAddress);
        return client.getHost() + ":" + (client.getPort() + 300);
    }

    /** Returns a class of its client library. */
    public Class<?> clientClass() {
        return switch (this) {
            case RAFT_LOCK, RAFT_LOCK_ASYNC_RELEASE, RAFT_LOCK_HAND_OFF -> RaftLockClient.class;
            case RAFT_LOCK_REDIS_PORT, REDIS, REDIS_FSYNC -> Jedis.class;
            case REDISSON, REDISSON_FAIR -> Redisson.class;
            case HAZELCAST -> HazelcastClient.class;
            case ZOOKEEPER -> InterProcessMutex.class;
            case ETCD -> Client.class;
        };
    }

    /** Returns how its clients differ from their library's defaults, for reports. */
    public List<String> clientSettings(Tuning tuning) {
        return switch (this) {
            case RAFT_LOCK, REDISSON, REDISSON_FAIR, HAZELCAST -> List.of();
            case RAFT_LOCK_ASYNC_RELEASE -> List.of("`asyncRelease(true)`");
            case RAFT_LOCK_HAND_OFF ->
                    List.of(
                            "`cacheFor` %d s".formatted(CACHE_TIME.toSeconds()),
                            "`localHandOff` of %d turns and %d ms"
                                    .formatted(LOCAL_TURNS, LOCAL_TIME.toMillis()));
            case RAFT_LOCK_REDIS_PORT, REDIS, REDIS_FSYNC -> JedisPeer.settings();
            case ZOOKEEPER -> CuratorPeer.settings(tuning);
            case ETCD -> EtcdPeer.settings(tuning);
        };
    }

    /** Returns the options that its authors ask for in each JVM, of a server or a client. */
    public List<String> jvmOptions() {
        return this == HAZELCAST ? HazelcastPeer.JVM_OPTIONS : List.of();
    }
}
