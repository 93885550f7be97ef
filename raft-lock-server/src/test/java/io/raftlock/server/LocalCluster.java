package io.raftlock.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.NodeYaml;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.format.Formats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * A cluster of real nodes in this process, on free ports. Nodes are indexed from 0, and named from
 * n1. The test's thread starts and stops them; any thread may use them.
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.in(folder).nodes(3).start()) {
 *     cluster.abort(cluster.leader());
 *     cluster.client("billing").lock("a").acquire();
 * }
 * }</pre>
 */
public final class LocalCluster implements AutoCloseable {
    public static final String ADMIN_SECRET = "secret-of-the-test";

    private final List<Path> files;
    private final List<Integer> redisPorts;
    private final List<NodeConfig> configs;
    private final Map<Integer, RaftLockServer> running = new ConcurrentSkipListMap<>();
    private final List<RaftLockClient> clients = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    private LocalCluster(List<Path> files, List<Integer> redisPorts) {
        this.files = files;
        this.redisPorts = redisPorts;
        configs = files.stream().map(file -> ConfigLoader.of(file).node()).toList();
    }

    /** Returns a builder for a cluster with its configuration files and data in the folder. */
    public static Builder in(Path folder) {
        return new Builder(folder);
    }

    /** By default, builds one node with the admin port and the HTTP API. */
    public static final class Builder {
        private final Path folder;
        private final LoopbackPorts ports = new LoopbackPorts();
        private final List<String> settings = new ArrayList<>();
        private final Map<Integer, String> listening = new HashMap<>();
        private final Map<Integer, String> advertised = new HashMap<>();
        private final Map<Integer, Integer> tappedRaftPorts = new HashMap<>();
        private int size = 1;
        private boolean hasRedisPort;

        private Builder(Path folder) {
            this.folder = folder;
        }

        public Builder nodes(int count) {
            size = count;
            return this;
        }

        public Builder withRedisPort() {
            hasRedisPort = true;
            return this;
        }

        /** Adds lines of YAML to the configuration of every node. */
        public Builder settings(String... lines) {
            settings.addAll(List.of(lines));
            return this;
        }

        /** Makes a node listen for clients at one address, and advertise another. */
        public Builder behindProxy(int node, String ownAddress, String proxyAddress) {
            listening.put(node, ownAddress);
            advertised.put(node, proxyAddress);
            return this;
        }

        /** Makes a node advertise this Raft port of 127.0.0.1, and listen on that of 127.0.0.2. */
        public Builder raftBehindProxy(int node, int port) {
            tappedRaftPorts.put(node, port);
            return this;
        }

        /** Starts the nodes, and waits until all know their leader and the log format has risen. */
        public LocalCluster start() throws IOException {
            List<NodeYaml.Member> members =
                    IntStream.range(0, size).mapToObj(this::member).toList();
            List<Path> files = new ArrayList<>();
            List<Integer> redisPorts = new ArrayList<>();
            for (int node = 0; node < size; node++) {
                List<String> lines = new ArrayList<>(settings);
                lines.add("admin-secret: " + ADMIN_SECRET);
                lines.add("api-address: " + freeAddress());
                if (hasRedisPort) {
                    redisPorts.add(ports.next());
                    lines.add("redis-address: 127.0.0.1:" + redisPorts.get(node));
                }
                String yaml = NodeYaml.of(own(node, members.get(node)), members, lines);
                files.add(Files.writeString(folder.resolve(id(node) + ".yaml"), yaml));
            }
            LocalCluster cluster = new LocalCluster(files, redisPorts);
            cluster.heal();
            if (settings.stream().noneMatch(line -> line.startsWith("hold-format"))) {
                Await.until(
                        "the log has the newest format", Patience.LONG, cluster::hasNewestFormat);
            }
            return cluster;
        }

        private NodeYaml.Member member(int node) {
            return new NodeYaml.Member(
                    id(node),
                    "127.0.0.1:" + tappedRaftPorts.getOrDefault(node, ports.next()),
                    advertised.getOrDefault(node, freeAddress()));
        }

        private NodeYaml.Own own(int node, NodeYaml.Member member) {
            return new NodeYaml.Own(
                    member.id(),
                    folder.resolve(member.id()).toAbsolutePath(),
                    tappedRaftPorts.containsKey(node)
                            ? "127.0.0.2:" + tappedRaftPorts.get(node)
                            : member.raftAddress(),
                    listening.getOrDefault(node, member.clientAddress()),
                    freeAddress());
        }

        private String freeAddress() {
            return "127.0.0.1:" + ports.next();
        }
    }

    public static String id(int node) {
        return "n" + (node + 1);
    }

    /** Starts the stopped nodes from their current files, and waits until all know their leader. */
    public void heal() {
        List<Integer> stopped =
                IntStream.range(0, files.size())
                        .boxed()
                        .filter(node -> !running.containsKey(node))
                        .toList();
        List<RaftLockServer> started =
                TestNodes.startTogether(
                        stopped.stream().map(files::get).toList(),
                        (what, cause) -> failures.add(what + ": " + cause));
        for (int at = 0; at < stopped.size(); at++) {
            running.put(stopped.get(at), started.get(at));
        }
        leader();
    }

    /** Stops a node as SIGTERM does. */
    public void stop(int node) {
        running.remove(node).close();
    }

    /** Stops a node without a leadership transfer. */
    public void abort(int node) {
        running.remove(node).abort();
    }

    public List<Integer> running() {
        return List.copyOf(running.keySet());
    }

    /** Returns the text of a node's health check. Fails if any node has had a fatal error. */
    public String health(int node) {
        assertNoFatalErrors();
        return running.get(node).health().text();
    }

    /** Whether the node's health check passes. */
    public boolean isServing(int node) {
        return running.get(node).health().isServing();
    }

    /** Waits until all running nodes know a leader, and returns it. */
    public int leader() {
        Await.until(
                "all nodes know a leader",
                Patience.LONG,
                () -> running.values().stream().allMatch(node -> node.health().isServing()));
        return Await.value(
                "a node leads",
                Patience.LONG,
                () ->
                        running().stream()
                                .filter(node -> health(node).contains(" leads "))
                                .findFirst());
    }

    /** Returns the first, second or a later running node after the leader. */
    public int follower(int which) {
        List<Integer> nodes = running();
        return nodes.get((nodes.indexOf(leader()) + which) % nodes.size());
    }

    public Path configFile(int node) {
        return files.get(node);
    }

    /** Returns the configuration with which a node first started. */
    public NodeConfig config(int node) {
        return configs.get(node);
    }

    public String clientAddress(int node) {
        return config(node).clientAddress().toString();
    }

    public String[] endpoints() {
        return IntStream.range(0, files.size())
                .mapToObj(this::clientAddress)
                .toArray(String[]::new);
    }

    public String adminAddress(int node) {
        return config(node).adminAddress().orElseThrow().toString();
    }

    /** Returns where a node serves the HTTP API and the console. */
    public String url(int node) {
        return (config(node).tls().isPresent() ? "https://" : "http://")
                + config(node).apiAddress().orElseThrow();
    }

    public int redisPort(int node) {
        return redisPorts.get(node);
    }

    /** Returns a client that lives until {@link #closeClients} or {@link #close}. */
    public RaftLockClient client(String name) {
        RaftLockClient client = TestNodes.client(endpoints()).clientName(name).build();
        clients.add(client);
        return client;
    }

    public NodeConnection connectToLeader() throws IOException {
        return NodeConnection.open(clientAddress(leader()), Patience.LONG);
    }

    private boolean hasNewestFormat() {
        return running.values().stream().allMatch(node -> node.logFormat() == Formats.NEWEST);
    }

    public void change(UserChange change) throws IOException {
        try (NodeConnection leader = connectToLeader()) {
            NodeConnection.as(
                    Response.Done.class, leader.call(new Request.ChangeUser(ADMIN_SECRET, change)));
        }
    }

    public void closeClients() {
        clients.forEach(each -> each.close(Duration.ZERO));
        clients.clear();
    }

    @Override
    public void close() {
        closeClients();
        running().forEach(this::abort);
        assertNoFatalErrors();
    }

    private void assertNoFatalErrors() {
        assertThat(failures).as("fatal errors of the nodes").isEmpty();
    }
}
