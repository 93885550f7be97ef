package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import io.raftlock.harness.host.Await;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Redis clients that use the nodes as Sentinels. Each has locked once when it is added. */
final class SentinelClients implements AutoCloseable {
    private static final long TTL_MILLIS = 300_000;

    /** Each locks again, and returns the {@link System#nanoTime} at which it had the lock. */
    private final Map<String, Callable<Long>> clients = new LinkedHashMap<>();

    private final List<Runnable> closers = new ArrayList<>();
    private final List<Integer> ports;

    SentinelClients(List<Integer> ports) {
        this.ports = ports;
    }

    private List<String> addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** The program prints "held", waits for a line, and prints "locked" and "passed". */
    void addProgram(String name, ProcessBuilder program) throws IOException {
        ports.forEach(port -> program.command().add(port.toString()));
        Process process = program.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        closers.add(process::destroyForcibly);
        BufferedReader output = process.inputReader();
        assertThat(output.readLine()).as(name).isEqualTo("held");
        clients.put(
                name,
                () -> {
                    process.outputWriter().append('\n').flush();
                    assertThat(output.readLine()).as(name).isEqualTo("locked");
                    long lockedNanos = System.nanoTime();
                    assertThat(output.lines()).as(name).containsExactly("passed");
                    return lockedNanos;
                });
    }

    @SuppressWarnings("deprecation") // Most applications still use this pool.
    void addJedis() {
        JedisSentinelPool pool = new JedisSentinelPool("raft-lock", Set.copyOf(addresses()));
        closers.add(pool::close);
        add(
                "Jedis",
                key -> {
                    try (Jedis redis = pool.getResource()) {
                        return redis.set(key, "me", SetParams.setParams().nx().px(TTL_MILLIS))
                                != null;
                    } catch (JedisException noLeader) {
                        return false;
                    }
                });
    }

    void addLettuce() {
        RedisClient client =
                RedisClient.create(
                        "redis-sentinel://" + String.join(",", addresses()) + "#raft-lock");
        closers.add(client::shutdown);
        RedisCommands<String, String> redis = client.connect().sync();
        add(
                "Lettuce",
                key -> {
                    try {
                        return redis.set(key, "me", SetArgs.Builder.nx().px(TTL_MILLIS)) != null;
                    } catch (RedisException noLeader) {
                        return false;
                    }
                });
    }

    private void add(String name, Predicate<String> tryLock) {
        lock(name, tryLock);
        clients.put(
                name,
                () -> {
                    lock(name, tryLock);
                    return System.nanoTime();
                });
    }

    /** Each try has a new key, because one without a reply may have taken effect. */
    private static void lock(String name, Predicate<String> tryLock) {
        Await.until(
                name + " locks", Patience.LONG, () -> tryLock.test(UUID.randomUUID().toString()));
    }

    /** Causes the fault, lets all clients lock at once, and prints how long each one took. */
    void lockAfter(Runnable fault) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        closers.add(threads::shutdownNow);
        long faultNanos = System.nanoTime();
        fault.run();
        Map<String, Future<Long>> locked = new LinkedHashMap<>();
        clients.forEach((name, client) -> locked.put(name, threads.submit(client)));
        for (Map.Entry<String, Future<Long>> each : locked.entrySet()) {
            long lockedNanos = each.getValue().get(Patience.LONG.toMillis(), TimeUnit.MILLISECONDS);
            System.out.printf(
                    "%s locked again after %d ms%n",
                    each.getKey(), TimeUnit.NANOSECONDS.toMillis(lockedNanos - faultNanos));
        }
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
