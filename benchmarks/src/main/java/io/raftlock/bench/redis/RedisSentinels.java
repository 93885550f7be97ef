package io.raftlock.bench.redis;

import static io.raftlock.bench.redis.RedissonLoad.MASTER_NAME;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** A Redis master with two replicas and three Sentinels. */
final class RedisSentinels implements SentinelService {
    private static final Duration BOUND = Duration.ofSeconds(90);
    private static final int DOWN_AFTER_MILLIS = 5_000;

    /** Sentinel leaves twice this time between failovers, which must be less than a run. */
    private static final int FAILOVER_TIMEOUT_MILLIS = 10_000;

    private final Map<Integer, ServerProcess> servers = new LinkedHashMap<>();
    private final Map<Integer, ServerProcess> sentinels = new LinkedHashMap<>();
    private final String version =
            Programs.check(List.of("redis-server", "--version"))
                    .replaceFirst("(?s).*?v=(\\S+).*", "$1");

    RedisSentinels(Path folder) throws IOException {
        Folders.delete(folder);
        LoopbackPorts free = new LoopbackPorts();
        int master = free.next();
        for (int i = 1; i <= 3; i++) {
            int port = i == 1 ? master : free.next();
            String settings =
                    "repl-diskless-sync-delay 0\n"
                            + (i == 1 ? "" : "replicaof 127.0.0.1 " + master + "\n");
            servers.put(port, layOut(folder, "server" + i, port, settings, false));
        }
        String monitor =
                """
                sentinel monitor %1$s 127.0.0.1 %2$d 2
                sentinel down-after-milliseconds %1$s %3$d
                sentinel failover-timeout %1$s %4$d
                """
                        .formatted(MASTER_NAME, master, DOWN_AFTER_MILLIS, FAILOVER_TIMEOUT_MILLIS);
        for (int i = 1; i <= 3; i++) {
            int port = free.next();
            sentinels.put(port, layOut(folder, "sentinel" + i, port, monitor, true));
        }
    }

    private static ServerProcess layOut(
            Path folder, String name, int port, String settings, boolean isSentinel)
            throws IOException {
        Path file = Files.createDirectories(folder.resolve(name)).resolve("redis.conf");
        Files.writeString(file, "bind 127.0.0.1\nport " + port + "\n" + settings);
        List<String> command =
                isSentinel
                        ? List.of("redis-server", file.toString(), "--sentinel")
                        : List.of("redis-server", file.toString());
        return new ServerProcess(name, command, file.resolveSibling("log"));
    }

    @Override
    public String description() {
        return "Redis %s with two replicas and three Sentinels, down-after-milliseconds %d"
                .formatted(version, DOWN_AFTER_MILLIS);
    }

    @Override
    public List<Integer> sentinelPorts() {
        return List.copyOf(sentinels.keySet());
    }

    @Override
    public void heal() {
        startStopped(servers);
        if (sentinels.values().stream().noneMatch(ServerProcess::isRunning)) {
            // A Sentinel that starts before the replicas takes 10 s to find them.
            int first = servers.keySet().iterator().next();
            Await.until("the replicas of Redis are in sync", BOUND, () -> allFollow(first));
        }
        startStopped(sentinels);
        Await.until("Redis and its Sentinels agree on a master", BOUND, this::isSettled);
    }

    private static void startStopped(Map<Integer, ServerProcess> processes) {
        processes.forEach(
                (port, process) -> {
                    if (!process.isRunning()) {
                        process.start();
                        Await.until(
                                "Redis answers: see " + process.logFile(),
                                BOUND,
                                () -> holds(port, redis -> redis.ping().equals("PONG")));
                    }
                });
    }

    private boolean isSettled() {
        int master = masterPort();
        return allFollow(master)
                && sentinels.keySet().stream()
                        .allMatch(port -> holds(port, sentinel -> seesAll(sentinel, master)));
    }

    private boolean allFollow(int master) {
        return servers.keySet().stream()
                .filter(port -> port != master)
                .allMatch(port -> holds(port, replica -> follows(replica, master)));
    }

    private static boolean follows(Jedis replica, int master) {
        return replica.info("replication")
                .lines()
                .toList()
                .containsAll(List.of("master_port:" + master, "master_link_status:up"));
    }

    private static boolean seesAll(Jedis sentinel, int master) {
        Map<String, String> view = sentinel.sentinelMaster(MASTER_NAME);
        long replicas =
                sentinel.sentinelReplicas(MASTER_NAME).stream()
                        .filter(replica -> "slave".equals(replica.get("flags")))
                        .count();
        return replicas == 2
                && Integer.toString(master).equals(view.get("port"))
                && "master".equals(view.get("flags"))
                && "2".equals(view.get("num-other-sentinels"));
    }

    /** Returns false if the server refuses or does not answer. */
    private static boolean holds(int port, Predicate<Jedis> condition) {
        try (Jedis redis = Replicas.connect(port)) {
            return condition.test(redis);
        } catch (JedisException notYet) {
            return false;
        }
    }

    private int masterPort() {
        try (Jedis sentinel = Replicas.connect(sentinelPorts().get(0))) {
            return Integer.parseInt(sentinel.sentinelGetMasterAddrByName(MASTER_NAME).get(1));
        }
    }

    @Override
    public ServerProcess leader() {
        return Objects.requireNonNull(servers.get(masterPort()));
    }

    @Override
    public void awaitSuccessor(ServerProcess old) {
        Await.until("Sentinel promotes a replica", BOUND, () -> !leader().equals(old));
    }

    @Override
    public List<ServerProcess> outageVictims() {
        return List.copyOf(servers.values());
    }

    @Override
    public void rollingRestart() {
        ServerProcess master = leader();
        servers.values().stream().filter(server -> !server.equals(master)).forEach(this::restart);
        int sentinel = sentinelPorts().get(0);
        Await.until(
                "Sentinel accepts SENTINEL FAILOVER",
                BOUND,
                () -> holds(sentinel, redis -> redis.sentinelFailover(MASTER_NAME).equals("OK")));
        awaitSuccessor(master);
        heal();
        restart(master);
    }

    private void restart(ServerProcess server) {
        server.terminate();
        server.awaitExit(BOUND);
        heal();
    }

    @Override
    public void close() {
        sentinels.values().forEach(ServerProcess::kill);
        servers.values().forEach(ServerProcess::kill);
    }
}
