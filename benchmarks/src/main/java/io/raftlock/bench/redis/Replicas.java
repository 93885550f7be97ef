package io.raftlock.bench.redis;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/** Replicated servers that speak the Redis protocol on loopback. Owned by one thread. */
interface Replicas extends AutoCloseable {
    static Jedis connect(int port) {
        return new Jedis(
                new HostAndPort("127.0.0.1", port),
                DefaultJedisClientConfig.builder()
                        .serverDefaultProtocol()
                        .timeoutMillis(10_000)
                        .build());
    }

    String label();

    /** Starts the servers that are down, and waits until they have caught up. */
    void heal();

    /** Kills a server that is not the primary, as for maintenance. */
    void stopReplica();

    /** Kills the primary, starts the stopped server again, and waits for a new primary. */
    void failOver();

    /** Returns the port of the primary. */
    int port();

    @Override
    void close();
}
