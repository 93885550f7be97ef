package io.raftlock.bench.peer;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.params.SetParams;

import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * The lock from the documentation of Redis, on one server: {@code SET NX PX} with a unique value,
 * and a script that deletes the key if it still has that value. Redis has no queue, so waiters
 * poll.
 */
final class JedisPeer implements Peer {
    private static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";
    private static final long TTL_MILLIS = 30_000;
    private static final long FIRST_PAUSE_MILLIS = 1;

    /** With shorter pauses, the polls of 256 waiters would crowd out the holder's commands. */
    private static final long LONGEST_PAUSE_MILLIS = 16;

    /** Outlasts a slow sync. */
    private static final int TIMEOUT_MILLIS = 10_000;

    private static final JedisClientConfig CONFIG =
            DefaultJedisClientConfig.builder()
                    .serverDefaultProtocol()
                    .timeoutMillis(TIMEOUT_MILLIS)
                    .build();

    private final HostAndPort server;
    private final Queue<Jedis> connections = new ConcurrentLinkedQueue<>();

    JedisPeer(String endpoint) {
        this.server = HostAndPort.from(endpoint);
    }

    static List<String> settings() {
        return List.of(
                "a connection for each caller",
                "release by `EVALSHA`",
                "waiters poll, with pauses that double from %d to %d ms"
                        .formatted(FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS));
    }

    @Override
    public PeerLock lock(String name) {
        Jedis connection = new Jedis(server, CONFIG);
        connections.add(connection);
        return new PolledLock(connection, name);
    }

    @Override
    public void forgetLocks() {
        for (Jedis each = connections.poll(); each != null; each = connections.poll()) {
            each.close();
        }
    }

    @Override
    public void close() {
        forgetLocks();
    }

    private static final class PolledLock implements PeerLock {
        private final SetParams ifAbsent = SetParams.setParams().nx().px(TTL_MILLIS);
        private final String owner = UUID.randomUUID() + ":";
        private final Jedis connection;
        private final String key;
        private final String releaseDigest;
        private long acquires;
        private String value = "";

        PolledLock(Jedis connection, String key) {
            this.connection = connection;
            this.key = key;
            this.releaseDigest = connection.scriptLoad(RELEASE);
        }

        @Override
        public void acquire() throws InterruptedException {
            acquires++;
            value = owner + acquires;
            long pauseMillis = FIRST_PAUSE_MILLIS;
            while (connection.set(key, value, ifAbsent) == null) {
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
                pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
            }
        }

        @Override
        public void release() {
            if (!connection.evalsha(releaseDigest, 1, key, value).equals(1L)) {
                throw new IllegalMonitorStateException("Redis does not know the hold of " + key);
            }
        }
    }
}
