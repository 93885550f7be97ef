package io.raftlock.bench.redis;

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
                "Runs one Jedis program against Redis with a replica, and against raft-lock. It takes locks before and while a replica is down. Then the primary is killed, the replica returns, and a second client tries the same locks.")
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
        } catch (IllegalStateException | JedisException failure) {
            System.err.println("redis-failover: " + failure.getMessage());
            return FAILED;
        }
    }

    /** Returns how many locks had two holders. */
    private static int run(Replicas servers) {
        Runtime.getRuntime().addShutdownHook(new Thread(servers::close));
        try (servers) {
            servers.heal();
            int held = take(servers, "early/", "first");
            servers.heal();
            servers.stopReplica();
            held += take(servers, "late/", "first");
            servers.failOver();
            int twice = take(servers, "early/", "second") + take(servers, "late/", "second");
            System.out.printf(
                    "%s: %d of %d locks have a second holder%n", servers.label(), twice, held);
            return twice;
        }
    }

    /** The program, which is the same for both. Returns how many locks it got. */
    private static int take(Replicas servers, String prefix, String holder) {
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
