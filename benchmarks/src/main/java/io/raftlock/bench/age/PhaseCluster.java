package io.raftlock.bench.age;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.cluster.TlsCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.Programs;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.TlsClient;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Three nodes with TLS that know each other by host name. The names come from a file, so no name
 * server is asked. Owned by one thread.
 */
final class PhaseCluster implements AutoCloseable {
    private static final Duration BOUND = Duration.ofMinutes(3);
    private static final String[] IDS = {"n1", "n2", "n3"};

    private final String secret = UUID.randomUUID().toString();
    private final Path folder;
    private final List<String> jvmFlags;
    private final ProcessCluster cluster;

    /** Starts no node. What the folder had is deleted. */
    PhaseCluster(Path folder) throws IOException {
        this.folder = folder.toAbsolutePath();
        jvmFlags =
                List.of(
                        "-Xmx192m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        // Garbage that a collection leaves in place would hide a leak, and so
                        // would soft references that expire during a phase.
                        "-XX:MarkSweepDeadRatio=0",
                        "-XX:SoftRefLRUPolicyMSPerMB=0",
                        "-Djdk.net.hosts.file=" + this.folder.resolve("hosts"));
        cluster =
                ProcessCluster.layOut(
                        folder,
                        IDS.length,
                        List.of(
                                "admin-secret: " + secret,
                                "tls: {certificate: ../tls/node.pem, key: ../tls/node.key, authority: ../tls/ca.pem}"),
                        jvmFlags);
        for (NodeProcess node : cluster.nodes()) {
            edit(node, yaml -> yaml.replaceAll("(id: (n\\d)\\s+raft: )127.0.0.1", "$1$2.test"));
        }
        resolveOnly(IDS);
        issueCertificate("tls");
    }

    NodeProcess node(String id) {
        return cluster.node(id);
    }

    List<NodeProcess> runningNodes() {
        return cluster.nodes().stream().filter(NodeProcess::isRunning).toList();
    }

    /** Returns the configuration of a client that trusts the nodes. */
    RaftLockClient.Builder client() {
        return RaftLockClient.builder()
                .tls(TlsOptions.defaults().authority(authority()))
                .endpoints(cluster.endpoints());
    }

    private Path authority() {
        return folder.resolve("tls/ca.pem");
    }

    void configureAll(String line) throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            edit(node, yaml -> yaml + line + "\n");
        }
    }

    /** Makes the host names of these nodes the only ones that resolve. */
    void resolveOnly(String... ids) throws IOException {
        Files.write(
                folder.resolve("hosts"),
                Stream.of(ids).map(id -> "127.0.0.1 " + id + ".test").toList());
    }

    /** Starts the nodes, and waits until they have stored their membership. */
    void startAll() {
        cluster.nodes().forEach(NodeProcess::start);
        PeerTrust trust = PeerTrust.of(new PemFile(authority()).certificates());
        ClusterOperator operator =
                new ClusterOperator(
                        List.of(cluster.endpoints()), secret, new TlsClient(trust, null));
        Await.until(
                "the cluster stores its membership",
                BOUND,
                () -> operator.membership().filter(members -> members.version() > 0).isPresent());
    }

    void killAll() {
        cluster.nodes().forEach(NodeProcess::kill);
    }

    /** Kills a node, deletes its data, and has the cluster await its replacement. */
    void replace(String id) throws IOException {
        node(id).kill();
        Folders.delete(node(id).spec().dataDir());
        String config = node("n1").spec().configFile().toString();
        List<String> replace =
                command("members", "replace", id, "--wait", "0s", "--config", config);
        // The leader refuses until it has noticed that the node is down.
        Await.until(
                "the cluster accepts the replacement of " + id,
                BOUND,
                () -> Programs.run(BOUND, replace, "", Map.of()).exitCode() == 0);
    }

    void startWithForeignCertificate(String id) throws IOException {
        issueCertificate("foreign");
        edit(node(id), yaml -> yaml.replace("../tls/", "../foreign/"));
        node(id).start();
    }

    private void issueCertificate(String directory) {
        TlsCluster.issueCertificate(folder.resolve(directory), "127.0.0.1,n1.test,n2.test,n3.test");
    }

    private List<String> command(String... words) {
        List<String> command = new ArrayList<>(List.of(Programs.ofJdk("java")));
        command.addAll(jvmFlags);
        command.addAll(List.of("-jar", Distribution.find().jar().toString()));
        command.addAll(List.of(words));
        return command;
    }

    private static void edit(NodeProcess node, UnaryOperator<String> change) throws IOException {
        Path file = node.spec().configFile();
        Files.writeString(file, change.apply(Files.readString(file)));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
