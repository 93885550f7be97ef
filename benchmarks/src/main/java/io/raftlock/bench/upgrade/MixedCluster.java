package io.raftlock.bench.upgrade;

import io.raftlock.bench.load.LoadFailure;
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
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Three nodes, each of which can run another build. Owned by one thread. */
final class MixedCluster implements AutoCloseable {
    static final List<String> IDS = List.of("n1", "n2", "n3");

    private static final List<String> JVM_FLAGS =
            List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    /** Frequent snapshots, so that a new build starts from a snapshot and a log of the old one. */
    private static final List<String> SETTINGS =
            List.of("snapshot:", "  interval: 10s", "  margin: 10");

    private static final String ADMIN_SECRET = "admin-secret: upgrade-check\n";
    private static final int MAX_ELECTIONS = 20;
    private static final Duration SESSION_TTL = Duration.ofSeconds(20);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    private final List<NodeSpec> specs = new ArrayList<>();
    private final Map<String, ServerProcess> processes = new ConcurrentHashMap<>();
    private final Map<String, Distribution> builds = new HashMap<>();
    private final Distribution current;
    private String settingsOfCurrent = "";
    private final Thread atExit = new Thread(this::killAll);

    /** Writes the configurations, and starts no node. */
    MixedCluster(Path folder, Distribution current) throws IOException {
        this.current = current;
        LoopbackPorts ports = new LoopbackPorts();
        IDS.forEach(id -> specs.add(NodeSpec.on(ports, id, folder.resolve(id))));
        for (NodeSpec spec : specs) {
            Files.createDirectories(spec.folder());
            String yaml = NodeYaml.of(spec, specs, SETTINGS);
            Files.writeString(spec.configFile(), yaml + ADMIN_SECRET);
            Files.writeString(configWithoutSecret(spec), yaml);
        }
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    private static Path configWithoutSecret(NodeSpec spec) {
        return spec.folder().resolve("without-secret.yaml");
    }

    /** Whether the build knows the admin secret, and the commands for operators. */
    private boolean hasAdministration(Distribution build) {
        return !OldRelease.HAS_ONLY_MUTEXES || build.equals(current);
    }

    /** From now on, this build runs with that format held. Older builds would reject the key. */
    void holdFormat(int format) {
        settingsOfCurrent = "hold-format: " + format + "\n";
    }

    private Path configFor(NodeSpec spec, Distribution build) {
        if (!build.equals(current)) {
            return hasAdministration(build) ? spec.configFile() : configWithoutSecret(spec);
        }
        try {
            Path file =
                    spec.folder()
                            .resolve(settingsOfCurrent.isEmpty() ? "current.yaml" : "held.yaml");
            return Files.exists(file)
                    ? file
                    : Files.writeString(
                            file, Files.readString(spec.configFile()) + settingsOfCurrent);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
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
        Path config = configFor(spec, build);
        ServerProcess process =
                new ServerProcess(id, build.server(JVM_FLAGS, config), spec.logFile());
        processes.put(id, process);
        builds.put(id, build);
        process.start();
    }

    private void awaitReady(String id, Distribution build) {
        command(hasAdministration(build) ? build : current, "check", id, "--wait", "100s");
    }

    String awaitLeader() {
        return Await.value("a node leads", Expect.BOUND, () -> status().leader()).nodeId();
    }

    /** Transfers leadership. A leader that cannot is killed and restarted, to force an election. */
    void makeLeader(String id, Distribution commands) {
        for (int i = 0; i < MAX_ELECTIONS; i++) {
            String leader = awaitLeader();
            Distribution build = Objects.requireNonNull(builds.get(leader));
            if (hasAdministration(build)) {
                transfer(id, commands);
                return;
            }
            if (leader.equals(id)) {
                return;
            }
            process(leader).kill();
            start(leader, build);
            awaitReady(leader, build);
        }
        throw new LoadFailure(
                "expected that %s leads after %d elections".formatted(id, MAX_ELECTIONS));
    }

    private void transfer(String id, Distribution build) {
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
        line.addAll(List.of("--config", configFor(specs.get(0), build).toString()));
        return Programs.check(Expect.BOUND, line, "");
    }

    /** Returns a builder of clients, without credentials. */
    RaftLockClient.Builder client() {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(endpoints().toArray(String[]::new))
                        .sessionTtl(SESSION_TTL)
                        .requestTimeout(REQUEST_TIMEOUT);
        return OldRelease.HAS_ONLY_MUTEXES
                ? builder
                : builder.longWaitThreshold(Duration.ofHours(1));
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
