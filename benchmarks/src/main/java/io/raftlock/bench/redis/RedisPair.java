package io.raftlock.bench.redis;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.ServerProcess;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A Redis with one replica. Both sync every write, and the failover is what Sentinel would do. */
final class RedisPair implements Replicas {
    private static final String HOST = "127.0.0.1";
    private static final Duration BOUND = Duration.ofSeconds(30);

    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private int primary;

    RedisPair(Path folder) throws IOException {
        Folders.delete(folder);
        LoopbackPorts free = new LoopbackPorts();
        for (String name : List.of("a", "b")) {
            Path own = Files.createDirectories(folder.resolve(name));
            int port = free.next();
            String command =
                    "redis-server --bind %s --port %d --appendonly yes --appendfsync always --repl-diskless-sync-delay 0"
                            .formatted(HOST, port);
            ports.add(port);
            servers.add(
                    new ServerProcess(name, List.of(command.split(" ", -1)), own.resolve("log")));
        }
    }

    @Override
    public String label() {
        return "Redis with a replica";
    }

    @Override
    public void heal() {
        start(primary);
        start(1 - primary);
        try (Jedis source = Replicas.connect(port());
                Jedis replica = Replicas.connect(ports.get(1 - primary))) {
            replica.replicaof(HOST, port());
            Await.until(
                    "the replica has caught up",
                    BOUND,
                    () ->
                            replica.info("replication").contains("master_link_status:up")
                                    && offsetOf(replica).equals(offsetOf(source)));
        }
    }

    private static List<String> offsetOf(Jedis server) {
        return server.info("replication")
                .lines()
                .filter(line -> line.startsWith("master_repl_offset:"))
                .toList();
    }

    private void start(int server) {
        if (!servers.get(server).isRunning()) {
            servers.get(server).start();
        }
        Await.until("Redis serves", BOUND, () -> isServing(ports.get(server)));
    }

    private static boolean isServing(int port) {
        try (Jedis server = Replicas.connect(port)) {
            return server.ping().equals("PONG");
        } catch (JedisException notYet) {
            return false;
        }
    }

    @Override
    public void stopReplica() {
        servers.get(1 - primary).kill();
    }

    @Override
    public void failOver() {
        servers.get(primary).kill();
        primary = 1 - primary;
        start(primary);
    }

    @Override
    public int port() {
        return ports.get(primary);
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::kill);
    }
}
