package io.raftlock.bench.age;

import io.raftlock.bench.load.LoadFailure;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A long-lived Redis connection to each node, and many short ones. One thread may call each method.
 */
final class RedisCallers implements AutoCloseable {
    private static final String UNLOCK =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

    /**
     * Measuring a node's heap pauses it, which on a busy machine can cost it its leader and its
     * connections.
     */
    private static final int MAX_OUTAGES = 5;

    private final AgeingCluster cluster;
    private final JedisClientConfig config;
    private final List<Jedis> connections;
    private final AtomicInteger outages = new AtomicInteger();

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
        connections =
                IntStream.range(0, AgeingCluster.SIZE)
                        .mapToObj(this::connect)
                        .collect(Collectors.toCollection(CopyOnWriteArrayList::new));
    }

    private Jedis connect(long turn) {
        return new Jedis(HostAndPort.from(cluster.redisAddress(turn)), config);
    }

    void cycle(long turn) {
        int node = (int) (turn % connections.size());
        Jedis redis = connections.get(node);
        String key = "lock:order:" + turn;
        try {
            if (!redis.eval(UNLOCK, 1, key, lock(redis, key, 60_000)).equals(1L)) {
                throw new LoadFailure("the key " + key + " was lost");
            }
        } catch (JedisException e) {
            countOutage(e);
            connections.set(node, connect(node)).close();
        }
    }

    /** Leaves a key to expire. */
    void shortConnection(long turn) {
        try (Jedis redis = connect(turn)) {
            String _ = lock(redis, "lock:mail:" + turn, 10_000);
        } catch (JedisException e) {
            countOutage(e);
        }
    }

    private void countOutage(JedisException failure) {
        boolean isOutage =
                failure instanceof JedisConnectionException
                        || String.valueOf(failure.getMessage()).startsWith("TRYAGAIN");
        if (!isOutage || outages.incrementAndGet() > MAX_OUTAGES) {
            throw failure;
        }
        System.err.println("scale: a Redis client reconnects after " + failure);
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
