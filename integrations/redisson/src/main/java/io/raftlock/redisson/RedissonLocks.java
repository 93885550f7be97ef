package io.raftlock.redisson;

import io.raftlock.client.RaftLockClient;

import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Wraps a Redisson client so that its locks go to raft-lock, and everything else stays on Redis:
 *
 * <pre>{@code
 * RedissonClient redisson =
 *         RedissonLocks.wrap(Redisson.create(config), RaftLockClient.builder().fromEnvironment(), LockStage.BOTH);
 * }</pre>
 *
 * <p>A lock is not freed earlier than on Redis, even if its holder is cut off or exits. A call for
 * which that cannot be promised, and any other call that is not supported, throws {@link
 * UnsupportedOperationException}. Failures of the cluster are thrown as {@link RedisException}.
 */
public final class RedissonLocks {
    private RedissonLocks() {}

    /**
     * Returns the client to use in place of {@code redis}. Shutting it down also closes the
     * connection to raft-lock.
     *
     * @param locks builds a client that only the wrapper uses. Its session TTL is replaced by one
     *     and a half times Redisson's {@code lockWatchdogTimeout}, and at least ten seconds
     * @return {@code redis} itself in the stage {@link LockStage#OLD}
     * @throws IllegalArgumentException if {@code redis} is already wrapped, or the builder's
     *     settings cannot be used
     * @throws IllegalStateException if the builder has no endpoints
     */
    public static RedissonClient wrap(
            RedissonClient redis, RaftLockClient.Builder locks, LockStage stage) {
        Objects.requireNonNull(locks, "locks");
        if (ObjectCalls.of(Objects.requireNonNull(redis, "redis")) != null) {
            throw new IllegalArgumentException(
                    "this Redisson client is already wrapped: wrap it only once");
        }
        if (Objects.requireNonNull(stage, "stage") == LockStage.OLD) {
            return redis;
        }
        Config config = redis.getConfig();
        int database = databaseOf(config);
        LockSession session = new LockSession(locks, config.getLockWatchdogTimeout());
        return (RedissonClient) ObjectCalls.wrap(redis, new LockFactory(session, database, stage));
    }

    /**
     * Returns the client that was wrapped, for those classes of Redisson that cast it to their own
     * type. Its locks are on Redis. Returns any other client unchanged.
     */
    public static RedissonClient unwrap(RedissonClient client) {
        ObjectCalls calls = ObjectCalls.of(client);
        return calls == null ? client : (RedissonClient) calls.target();
    }

    /**
     * Closes a wrapper's connection to raft-lock, and leaves the one to Redis open. Locks that are
     * still held expire as they do on Redis. Does nothing for any other client.
     */
    public static void closeLocks(RedissonClient client) {
        ObjectCalls calls = ObjectCalls.of(client);
        if (calls != null) {
            calls.locks().session().close();
        }
    }

    /** A configuration reveals its kind of servers only by refusing the others. */
    private static int databaseOf(Config config) {
        Config copy = new Config(config);
        List<Supplier<Object>> kinds =
                List.of(
                        copy::useSingleServer,
                        copy::useSentinelServers,
                        copy::useReplicatedServers,
                        copy::useMasterSlaveServers,
                        copy::useClusterServers);
        for (Supplier<Object> kind : kinds) {
            try {
                Object servers = kind.get();
                return (Integer) servers.getClass().getMethod("getDatabase").invoke(servers);
            } catch (IllegalStateException otherKind) {
                // Try the next.
            } catch (NoSuchMethodException clusterWithoutDatabases) {
                return 0;
            } catch (ReflectiveOperationException failure) {
                throw new IllegalStateException("the Redis database is unknown", failure);
            }
        }
        throw new IllegalArgumentException(
                "this kind of Redisson configuration is not supported, because its database is unknown");
    }
}
