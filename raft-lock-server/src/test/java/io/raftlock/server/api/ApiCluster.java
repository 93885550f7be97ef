package io.raftlock.server.api;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.TestNodes;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.ServerConfig;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Nodes in this process, each with the HTTP API. They are counted from 0, and named from n1. */
public final class ApiCluster implements AutoCloseable {
    public static final String ADMIN_SECRET = "secret-of-the-test";

    private final List<Path> files = new ArrayList<>();
    private final List<ServerConfig> configs = new ArrayList<>();
    private final Map<Integer, RaftLockServer> running = new TreeMap<>();

    /**
     * Starts the nodes, and waits until they know their leader.
     *
     * @param more lines for the configuration of each
     */
    public ApiCluster(Path folder, int size, String more) throws Exception {
        LoopbackPorts ports = new LoopbackPorts();
        StringBuilder members = new StringBuilder("members:\n");
        for (int id = 1; id <= size; id++) {
            members.append(
                    "  - {id: n%d, raft: '127.0.0.1:%d', client: '127.0.0.1:%d'}\n"
                            .formatted(id, ports.next(), ports.next()));
        }
        for (int id = 1; id <= size; id++) {
            String own =
                    """
                    node-id: n%d
                    data-dir: n%d
                    api-address: 127.0.0.1:%d
                    admin-address: 127.0.0.1:%d
                    admin-secret: %s
                    """
                            .formatted(id, id, ports.next(), ports.next(), ADMIN_SECRET);
            files.add(Files.writeString(folder.resolve("n" + id + ".yaml"), own + members + more));
            configs.add(ConfigLoader.load(files.get(id - 1)));
        }
        TestNodes.startTogether(files).forEach(node -> running.put(running.size(), node));
        leader();
    }

    /** Starts the nodes that were stopped. */
    public void heal() {
        for (int node = 0; node < configs.size(); node++) {
            running.computeIfAbsent(node, stopped -> TestNodes.start(files.get(stopped)));
        }
        leader();
    }

    /** Stops a node without a leadership transfer. */
    public void abort(int node) {
        running.remove(node).abort();
    }

    public int leader() {
        Await.until(
                "all nodes know a leader",
                Patience.LONG,
                () -> running.values().stream().allMatch(node -> node.health().isServing()));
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
    public int follower(int which) {
        return (leader() + which) % configs.size();
    }

    public ServerConfig config(int node) {
        return configs.get(node);
    }

    public String url(int node) {
        return (config(node).tls().isPresent() ? "https://" : "http://")
                + config(node).apiAddress().orElseThrow();
    }

    @Override
    public void close() {
        running.values().forEach(RaftLockServer::abort);
    }
}
