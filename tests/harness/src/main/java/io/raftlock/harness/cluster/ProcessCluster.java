package io.raftlock.harness.cluster;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.NodeStatus;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Nodes that are processes of their own, on free ports of 127.0.0.1 and in a folder of their own.
 * Closing it ends them all; the folder with their logs stays. Not for use by several threads at
 * once, except {@link #endpoints} and {@link #status}.
 */
public final class ProcessCluster implements AutoCloseable {
    private static final Duration BOUND = Duration.ofMinutes(3);
    private static final Duration ANSWER_BOUND = Duration.ofSeconds(10);
    private static final int LOG_LINES_SHOWN = 60;

    /** A node reuses a digest for this many times as long as it took to compute. */
    private static final int DIGEST_REUSE_FACTOR = 10;

    private final Distribution distribution = Distribution.find();
    private final LoopbackPorts ports = new LoopbackPorts();
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
    private final String host;
    private final Path folder;
    private final List<String> yaml;
    private final List<String> jvmFlags;

    private ProcessCluster(String host, Path folder, List<String> yaml, List<String> jvmFlags) {
        this.host = host;
        this.folder = folder.toAbsolutePath().normalize();
        this.yaml = List.copyOf(yaml);
        this.jvmFlags = List.copyOf(jvmFlags);
    }

    /**
     * Lays out a cluster of nodes n1, n2, … and starts none of them. They have small heaps, and
     * start fast.
     *
     * @param folder is emptied, and holds a folder for each node
     * @param yaml further lines for each configuration file
     */
    public static ProcessCluster layOut(Path folder, int size, List<String> yaml) {
        return layOut(folder, size, yaml, NodeProcess.JVM_FLAGS);
    }

    /** As {@link #layOut(Path, int, List)}, with other flags for the nodes' JVMs. */
    public static ProcessCluster layOut(
            Path folder, int size, List<String> yaml, List<String> jvmFlags) {
        return layOut(NodeSpec.HOST, folder, size, yaml, jvmFlags);
    }

    static ProcessCluster layOut(
            String host, Path folder, int size, List<String> yaml, List<String> jvmFlags) {
        ProcessCluster cluster = new ProcessCluster(host, folder, yaml, jvmFlags);
        List<NodeSpec> specs = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            specs.add(cluster.spec(i));
        }
        Unchecked.run(() -> Folders.delete(cluster.folder));
        specs.forEach(spec -> cluster.add(spec, specs));
        return cluster;
    }

    /**
     * Lays out one more node, which knows the nodes that run, and does not start it. It becomes a
     * member when the cluster is asked to add it.
     */
    public NodeProcess layOutNext() {
        List<NodeSpec> members = new ArrayList<>();
        nodes.stream().filter(NodeProcess::isRunning).forEach(node -> members.add(node.spec()));
        NodeSpec spec = spec(nodes.size() + 1);
        members.add(spec);
        return add(spec, members);
    }

    private NodeSpec spec(int number) {
        String id = "n" + number;
        return NodeSpec.on(host, ports, id, folder.resolve(id));
    }

    private NodeProcess add(NodeSpec spec, List<NodeSpec> members) {
        Unchecked.run(() -> Files.createDirectories(spec.folder()));
        Unchecked.run(() -> Files.writeString(spec.configFile(), NodeYaml.of(spec, members, yaml)));
        NodeProcess node = new NodeProcess(distribution, spec, jvmFlags);
        nodes.add(node);
        return node;
    }

    /** Starts all nodes that do not run and waits until one leads and the rest follow it. */
    public void start() {
        start(
                () ->
                        Await.until(
                                "all nodes know the leader",
                                BOUND,
                                () -> ClusterStatus.of(List.of(endpoints())).hasOneLeader()));
    }

    /** Starts all nodes that do not run. If the wait fails, the exception has their logs. */
    void start(Runnable awaitReady) {
        nodes.stream().filter(node -> !node.isRunning()).forEach(NodeProcess::start);
        try {
            awaitReady.run();
        } catch (IllegalStateException notReady) {
            throw new IllegalStateException(
                    "%s%n%s".formatted(notReady.getMessage(), logTails()), notReady);
        }
    }

    public List<NodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    public NodeProcess node(String id) {
        return nodes.stream()
                .filter(node -> node.spec().id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + id));
    }

    /** Returns the addresses for clients. */
    public String[] endpoints() {
        return nodes.stream().map(node -> node.spec().clientAddress()).toArray(String[]::new);
    }

    /** Asks the nodes that run for their status. */
    public ClusterStatus status() {
        return ClusterStatus.of(runningEndpoints());
    }

    private List<String> runningEndpoints() {
        return nodes.stream()
                .filter(NodeProcess::isRunning)
                .map(node -> node.spec().clientAddress())
                .toList();
    }

    /** Waits until a node leads. */
    public NodeProcess awaitLeader(Duration bound) {
        return node(Await.value("a node leads", bound, () -> status().leader()).nodeId());
    }

    /** Waits until a node leads, and returns another. */
    public NodeProcess awaitFollower(Duration bound) {
        NodeProcess leader = awaitLeader(bound);
        return nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    /**
     * Waits until all nodes that run have the same state at the same position, and returns it. It
     * includes everything that was applied before the call, although nodes cache their status.
     */
    public NodeStatus awaitAgreement() {
        long applied =
                nodes.stream()
                        .filter(NodeProcess::isRunning)
                        .mapToLong(ProcessCluster::appliedIndex)
                        .max()
                        .orElse(0);
        return Await.value(
                "all nodes that run have one digest at one applied index",
                BOUND,
                () -> agreement().filter(status -> status.appliedIndex() >= applied));
    }

    /** Returns 0 if the node does not answer. */
    private static long appliedIndex(NodeProcess node) {
        try (NodeConnection connection =
                NodeConnection.open(node.spec().clientAddress(), ANSWER_BOUND)) {
            return connection.call(new Request.DescribeProgress())
                            instanceof Response.Progress progress
                    ? progress.appliedIndex()
                    : 0;
        } catch (IOException notThere) {
            return 0;
        }
    }

    private Optional<NodeStatus> agreement() {
        long start = System.nanoTime();
        // Wait for a slow digest: a retry would get it from the cache, and hide how long it took.
        ClusterStatus status = ClusterStatus.of(runningEndpoints(), ANSWER_BOUND, null);
        if (status.isInSync()) {
            return Optional.of(status.nodes().get(0));
        }
        if (status.isComplete()) {
            // Let all cached digests expire, or each node renews its own at a different index.
            LockSupport.parkNanos(DIGEST_REUSE_FACTOR * (System.nanoTime() - start));
        }
        return Optional.empty();
    }

    /** Returns the end of each node's log, for the report of a failure. */
    public String logTails() {
        return nodes.stream()
                .map(
                        node ->
                                "---- %s%n%s%n"
                                        .formatted(node.logFile(), node.logTail(LOG_LINES_SHOWN)))
                .collect(Collectors.joining());
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
    }
}
