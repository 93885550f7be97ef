package io.raftlock.bench.upgrade;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.client.Credentials;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.ClusterStatus;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.NodeSpec;
import io.raftlock.harness.cluster.NodeYaml;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.protocol.Response.NodeStatus;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Three nodes, each of which can run another build. Owned by one thread. */
final class MixedCluster implements AutoCloseable {
    static final List<String> IDS = List.of("n1", "n2", "n3");

    private static final List<String> JVM_FLAGS =
            List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    /** Frequent snapshots, so that a new build starts from a snapshot and a log of the old one. */
    private static final List<String> SETTINGS =
            List.of("snapshot:", "  interval: 10s", "  margin: 10");

    private static final Pattern SECRET = Pattern.compile("\"secret\" *: *\"([^\"]+)\"");
    private static final String ADMIN_SECRET = "admin-secret: upgrade-check\n";
    static final Duration SESSION_TTL = Duration.ofSeconds(20);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    private final List<NodeSpec> specs = new ArrayList<>();
    private final Map<String, ServerProcess> processes = new ConcurrentHashMap<>();
    private final Thread atExit = new Thread(this::killAll);

    /** Writes the configurations, and starts no node. */
    MixedCluster(Path folder) throws IOException {
        LoopbackPorts ports = new LoopbackPorts();
        IDS.forEach(id -> specs.add(NodeSpec.on(ports, id, folder.resolve(id))));
        for (NodeSpec spec : specs) {
            Files.createDirectories(spec.folder());
        }
        holdFormat(0);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Sets the format that nodes hold from their next start, or none for 0. */
    void holdFormat(int format) throws IOException {
        String setting = format == 0 ? "" : "hold-format: " + format + "\n";
        for (NodeSpec spec : specs) {
            Files.writeString(
                    spec.configFile(), NodeYaml.of(spec, specs, SETTINGS) + ADMIN_SECRET + setting);
        }
    }

    void startAll(Distribution build) {
        IDS.forEach(id -> start(id, build));
        IDS.forEach(id -> awaitReady(id, build));
    }

    /** Restarts a node as {@code scripts/rolling-restart} does, with that build. */
    void restart(String id, Distribution build) {
        ServerProcess process = process(id);
        process.terminate();
        Expect.that(process.awaitExit(Expect.BOUND) == 0, id + " stops cleanly");
        start(id, build);
        awaitReady(id, build);
    }

    private void start(String id, Distribution build) {
        NodeSpec spec = specs.get(IDS.indexOf(id));
        ServerProcess process =
                new ServerProcess(id, build.server(JVM_FLAGS, spec.configFile()), spec.logFile());
        processes.put(id, process);
        process.start();
    }

    private void awaitReady(String id, Distribution build) {
        command(build, "check", id, "--wait", "100s");
    }

    void makeLeader(String id, Distribution build) {
        command(build, "transfer", id);
        Await.until(
                id + " leads",
                Expect.BOUND,
                () -> status().leader().filter(node -> node.nodeId().equals(id)).isPresent());
    }

    /** Runs a {@code raft-lock} command of that build with the first node's configuration. */
    String command(Distribution build, String... arguments) {
        List<String> line = new ArrayList<>(List.of(Programs.ofJdk("java")));
        line.addAll(JVM_FLAGS);
        line.addAll(List.of("-jar", build.jar().toString()));
        line.addAll(List.of(arguments));
        line.addAll(List.of("--config", specs.get(0).configFile().toString()));
        return Programs.check(Expect.BOUND, line, "");
    }

    /** Adds a user who may acquire all locks. */
    Credentials addUser(Distribution build, String name) {
        Matcher secret = SECRET.matcher(command(build, "users", "add", name, "--json"));
        Expect.that(secret.find(), "\"users add\" prints a secret");
        command(build, "users", "grant", name, "acquire");
        return new Credentials(name, secret.group(1));
    }

    /** Releases the lock with this build's command and its default options. */
    void forceRelease(String name) {
        command(Distribution.find(), "release", name, "--force");
    }

    /** Returns a builder of clients, without credentials. */
    RaftLockClient.Builder client() {
        return RaftLockClient.builder()
                .endpoints(endpoints().toArray(String[]::new))
                .sessionTtl(SESSION_TTL)
                .requestTimeout(REQUEST_TIMEOUT)
                .longWaitThreshold(Duration.ofHours(1));
    }

    /**
     * Waits until all nodes have applied the same entry, and returns the status of one.
     *
     * @throws LoadFailure if their digests differ there, or a node has ended
     */
    NodeStatus awaitEqualDigests() {
        return Await.value("all nodes are at one entry", Expect.BOUND, this::compareDigests);
    }

    private Optional<NodeStatus> compareDigests() {
        for (String id : IDS) {
            Expect.that(process(id).isRunning(), id + " runs: see " + process(id).logFile());
        }
        ClusterStatus status = status();
        List<NodeStatus> nodes = status.nodes();
        if (nodes.size() < IDS.size()
                || nodes.stream().map(NodeStatus::appliedIndex).distinct().count() > 1) {
            return Optional.empty();
        }
        Expect.that(status.isInSync(), "the digests agree: " + nodes);
        return Optional.of(nodes.get(0));
    }

    private ClusterStatus status() {
        return ClusterStatus.of(endpoints());
    }

    private List<String> endpoints() {
        return specs.stream().map(NodeSpec::clientAddress).toList();
    }

    private ServerProcess process(String id) {
        ServerProcess process = processes.get(id);
        if (process == null) {
            throw new IllegalStateException(id + " was never started");
        }
        return process;
    }

    private void killAll() {
        processes.values().forEach(ServerProcess::kill);
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
