package io.raftlock.bench.redis;

import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Counts the locks that a failover gives to a second holder. */
@Command(
        name = "redis-failover",
        mixinStandardHelpOptions = true,
        description =
                "Runs one program, which locks with Jedis and with Redisson, against Redis with a replica, and against raft-lock. It takes locks before and while a replica is down. Then the primary is killed, the replica returns, and a second client tries the same locks.")
public final class DoubleHoldersCommand implements Callable<Integer> {
    private static final int LOCKS = 100;
    private static final int FAILED = 1;

    /** No lock expires during the run. */
    private static final long TTL_MILLIS = 600_000;

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new DoubleHoldersCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        Path folder =
                Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                        .resolveSibling("redis-failover");
        try {
            run(new RedisPair(folder.resolve("redis")));
            return run(new RaftLockNodes(folder.resolve("raft-lock"))) == 0 ? 0 : FAILED;
        } catch (IllegalStateException | JedisException | RedisException failure) {
            System.err.println("redis-failover: " + failure.getMessage());
            return FAILED;
        }
    }

    /** Returns how many locks had two holders. */
    private static int run(Replicas servers) {
        Runtime.getRuntime().addShutdownHook(new Thread(servers::close));
        try (servers) {
            servers.heal();
            Taken early = take(servers, "early/", "first");
            servers.heal();
            servers.stopReplica();
            Taken held = early.plus(take(servers, "late/", "first"));
            servers.failOver();
            Taken twice = take(servers, "early/", "second").plus(take(servers, "late/", "second"));
            report(servers, "Jedis", twice.jedis(), held.jedis());
            report(servers, "Redisson", twice.redisson(), held.redisson());
            return twice.jedis() + twice.redisson();
        }
    }

    private static void report(Replicas servers, String library, int twice, int held) {
        System.out.printf(
                "%s: %d of %d locks have a second holder (%s)%n",
                servers.label(), twice, held, library);
    }

    /** How many locks each library got. */
    private record Taken(int jedis, int redisson) {
        Taken plus(Taken other) {
            return new Taken(jedis + other.jedis, redisson + other.redisson);
        }
    }

    /** The program, which is the same for both systems. */
    private static Taken take(Replicas servers, String prefix, String holder) {
        return new Taken(
                takeWithJedis(servers, prefix, holder),
                takeWithRedisson(servers, "redisson/" + prefix));
    }

    private static int takeWithRedisson(Replicas servers, String prefix) {
        Config config = new Config().setLockWatchdogTimeout(TTL_MILLIS);
        config.useSingleServer().setAddress("redis://127.0.0.1:" + servers.port());
        RedissonClient client = Redisson.create(config);
        try {
            int taken = 0;
            for (int lock = 0; lock < LOCKS; lock++) {
                taken += client.getLock(prefix + lock).tryLock() ? 1 : 0;
            }
            return taken;
        } finally {
            client.shutdown();
        }
    }

    private static int takeWithJedis(Replicas servers, String prefix, String holder) {
        int taken = 0;
        try (Jedis redis = Replicas.connect(servers.port())) {
            for (int lock = 0; lock < LOCKS; lock++) {
                SetParams ifFree = SetParams.setParams().nx().px(TTL_MILLIS);
                taken += redis.set(prefix + lock, holder, ifFree) == null ? 0 : 1;
            }
        }
        return taken;
    }
}
