package io.raftlock.bench.age;

import io.raftlock.bench.load.LoadFailure;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.params.SetParams;

import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * A long-lived Redis connection to each node, and many short ones. One thread may call each method.
 */
final class RedisCallers implements AutoCloseable {
    private static final String UNLOCK =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

    private final AgeingCluster cluster;
    private final JedisClientConfig config;
    private final List<Jedis> connections;

    @SuppressWarnings("deprecation") // Its replacement takes only key store files.
    RedisCallers(AgeingCluster cluster) {
        this.cluster = cluster;
        config =
                DefaultJedisClientConfig.builder()
                        .serverDefaultProtocol()
                        .ssl(true)
                        .sslSocketFactory(cluster.tls().getSocketFactory())
                        .timeoutMillis(20_000)
                        .build();
        connections = IntStream.range(0, AgeingCluster.SIZE).mapToObj(this::connect).toList();
    }

    private Jedis connect(long turn) {
        return new Jedis(HostAndPort.from(cluster.redisAddress(turn)), config);
    }

    void cycle(long turn) {
        Jedis redis = connections.get((int) (turn % connections.size()));
        String key = "lock:order:" + turn;
        if (!redis.eval(UNLOCK, 1, key, lock(redis, key, 60_000)).equals(1L)) {
            throw new LoadFailure("the key " + key + " was lost");
        }
    }

    /** Leaves a key to expire. */
    void shortConnection(long turn) {
        try (Jedis redis = connect(turn)) {
            String unused = lock(redis, "lock:mail:" + turn, 10_000);
        }
    }

    private static String lock(Jedis redis, String key, long ttlMillis) {
        String value = UUID.randomUUID().toString();
        if (redis.set(key, value, SetParams.setParams().nx().px(ttlMillis)) == null) {
            throw new LoadFailure("the free key " + key + " was refused");
        }
        return value;
    }

    @Override
    public void close() {
        connections.forEach(Jedis::close);
    }
}
