package io.raftlock.server.redis;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.TestNodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Nodes in this process, each with the Redis port. They are counted from 0. */
final class RedisCluster implements AutoCloseable {
    private final List<Path> files = new ArrayList<>();
    private final List<Integer> redisPorts = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();
    private final Map<Integer, RaftLockServer> running = new TreeMap<>();

    /**
     * @param more lines for the configuration of each node
     */
    RedisCluster(Path folder, int size, String more) throws IOException {
        LoopbackPorts ports = new LoopbackPorts();
        StringBuilder members = new StringBuilder("members:\n");
        for (int node = 0; node < size; node++) {
            endpoints.add("127.0.0.1:" + ports.next());
            redisPorts.add(ports.next());
            members.append(
                    "  - {id: n%d, raft: '127.0.0.1:%d', client: '%s'}\n"
                            .formatted(node, ports.next(), endpoints.get(node)));
        }
        for (int node = 0; node < size; node++) {
            String own =
                    "node-id: n%d\ndata-dir: n%d\nredis-address: 127.0.0.1:%d\nadmin-secret: secret-of-the-test\n"
                            .formatted(node, node, port(node));
            files.add(Files.writeString(folder.resolve(node + ".yaml"), own + members + more));
        }
        TestNodes.startTogether(files).forEach(node -> running.put(running.size(), node));
        leader();
    }

    int port(int node) {
        return redisPorts.get(node);
    }

    Path config(int node) {
        return files.get(node);
    }

    RespClient connect(int node) throws IOException {
        return new RespClient(port(node));
    }

    RaftLockClient javaClient() {
        return TestNodes.client(endpoints.toArray(String[]::new)).build();
    }

    int leader() {
        return Await.value(
                "a node leads",
                Patience.LONG,
                () ->
                        running.keySet().stream()
                                .filter(
                                        node ->
                                                running.get(node)
                                                        .health()
                                                        .text()
                                                        .contains(" leads "))
                                .findFirst());
    }

    /** Returns the first or the second follower: 1 or 2. */
    int follower(int which) {
        return (leader() + which) % files.size();
    }

    /** Stops a node without a leadership transfer. */
    void abort(int node) {
        running.remove(node).abort();
    }

    /** Stops a node as SIGTERM does. */
    void stop(int node) {
        running.remove(node).close();
    }

    /** Starts the nodes that were stopped, and waits until all serve. */
    void heal() {
        for (int node = 0; node < files.size(); node++) {
            running.computeIfAbsent(node, stopped -> TestNodes.start(files.get(stopped)));
        }
        Await.until(
                "all nodes know a leader",
                Patience.LONG,
                () -> running.values().stream().allMatch(node -> node.health().isServing()));
    }

    @Override
    public void close() {
        running.values().forEach(RaftLockServer::abort);
    }
}
